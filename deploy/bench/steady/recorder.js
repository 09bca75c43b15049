// Records what the clients of one server see: latencies, errors and the results of checks.
'use strict';
const fs = require('node:fs');
const { nowSeconds } = require('../processes');

const TIMED_POOLS = ['GET', 'SET', 'ordered'];
const MAX_ERROR_GROUPS = 200;
const MAX_PRINTED_OF_A_KIND = 5;

const emptyMinute = () => ({
  beganAt: nowSeconds(), requests: 0, errors: 0, wrong: 0, maxMillis: 0,
  millis: Object.fromEntries(TIMED_POOLS.map(pool => [pool, []])),
});

function appendTo(journal, entry) {
  if (journal) {
    fs.appendFileSync(journal, `${JSON.stringify(entry)}\n`);
  }
}

class Recorder {
  totals = { requests: 0, errors: 0, 'max ms': 0, checked: 0, undecided: 0, wrong: 0 };
  errorGroups = new Map();
  startedAt = nowSeconds();
  #minute = emptyMinute();
  #open = new Set();
  #wrongByKind = new Map();
  #event = '';
  #eventsOfMinute = [];
  #isClosed = false;

  constructor(server, journal) {
    Object.assign(this, { server, journal });
  }

  /** The errors of the preparation count for the first minute. */
  start() {
    this.startedAt = this.#minute.beganAt = nowSeconds();
  }

  /** The keys are deleted from now on, so a check means nothing. */
  close() {
    this.#isClosed = true;
  }

  #second = () => Number((nowSeconds() - this.startedAt).toFixed(3));
  #log = (type, entry) => appendTo(this.journal, { type, server: this.server, second: this.#second(), ...entry });

  #count(figure) {
    this.totals[figure]++;
    this.#minute[figure]++;
  }

  async during(event, action) {
    this.#event = event;
    this.#eventsOfMinute.push(event);
    this.#log('begin', { event });
    await action();
    this.#log('end', { event });
    this.#event = '';
  }

  onSent(request) {
    this.#open.add(Object.assign(request, { event: this.#event }));
  }

  onEnded(request) {
    const millis = 1000 * (request.endedAt - request.dueAt);
    this.#open.delete(request);
    this.#count('requests');
    this.#minute.millis[request.pool]?.push(millis);
    this.#minute.maxMillis = Math.max(this.#minute.maxMillis, millis);
    this.totals['max ms'] = Math.max(this.totals['max ms'], millis);
    if (request.error) {
      this.onError({ ...request, millis: Math.round(millis) });
    }
  }

  onError({ event = '', command, key, node = '', error, outcome, millis, atKilledNode = false }) {
    if (this.#isClosed) {
      return;
    }
    const labels = {
      event: this.#event || event, 'in flight at a killed node': atKilledNode ? 'yes' : 'no',
      error: error.match(/^[A-Z]{4,}\b/)?.[0] ?? error.replace(/\d+/g, 'N').replace(/[\s|]+/g, ' ').slice(0, 60),
    };
    this.#count('errors');
    this.#log('error', { event: labels.event, command, node, key, error, outcome, millis, atKilledNode });
    if (this.errorGroups.size >= MAX_ERROR_GROUPS && !this.errorGroups.has(JSON.stringify(labels))) {
      labels.error = 'other errors';
    }
    const id = JSON.stringify(labels);
    const group = this.errorGroups.get(id)
      ?? { labels, commands: new Set(), errors: 0, 'first second': this.#second() };
    group.commands.add(command);
    this.errorGroups.set(id, { ...group, errors: group.errors + 1, 'last second': this.#second() });
  }

  onCorrect() {
    this.totals.checked++;
  }

  onUndecided() {
    this.totals.undecided++;
  }

  onWrong(problem, key, detail) {
    if (this.#isClosed) {
      return;
    }
    process.exitCode = 1;
    this.totals.checked++;
    this.#count('wrong');
    this.#log('wrong', { problem, key, detail });
    const kind = `${problem} ${key.replace(/\d+$/, '')}`;
    this.#wrongByKind.set(kind, (this.#wrongByKind.get(kind) ?? 0) + 1);
    if (this.#wrongByKind.get(kind) <= MAX_PRINTED_OF_A_KIND) {
      const short = detail.replace(/x{20,}/g, padding => `<${padding.length} x>`);
      console.log(`WRONG on ${this.server} after ${this.#second()} s: ${problem}: ${key}: ${short}`);
    }
  }

  /** The events that have run since the last call. */
  takeEvents() {
    return this.#eventsOfMinute.splice(0, Infinity, ...this.#event ? [this.#event] : []).join(' ');
  }

  /** The figures since the last call. */
  takeFigures() {
    const { beganAt, requests, errors, wrong, maxMillis, millis } = this.#minute;
    this.#minute = emptyMinute();
    const percentiles = TIMED_POOLS.flatMap(pool => {
      const sorted = Float64Array.from(millis[pool]).sort();
      return [50, 99].map(rank => [`${pool} p${rank}`, sorted[Math.ceil(sorted.length * rank / 100) - 1] ?? NaN]);
    });
    const [oldest] = this.#open;
    return {
      'requests/s': requests / (nowSeconds() - beganAt), ...Object.fromEntries(percentiles),
      'max ms': Math.max(maxMillis, oldest ? 1000 * (nowSeconds() - oldest.dueAt) : 0), errors, wrong,
    };
  }
}

module.exports = { Recorder, appendTo };
