// The parts of the application, and the rates at which their steps start.
'use strict';
const { nowSeconds, sleep, until } = require('../processes');
const { BullQueue } = require('./bull-queue');
const { TIMEOUT_SECONDS, within } = require('./clients');
const { ExpiringKeys, PAGES, SESSIONS } = require('./expiring-keys');
const { ListQueue } = require('./list-queue');
const { Profiles } = require('./profiles');
const { RateLimiter } = require('./rate-limiter');
const { StreamQueue } = require('./stream-queue');

/** It bounds the memory beside a server that is too slow. Each further step counts as an error. */
const MAX_OPEN_STEPS = 100_000;
const CLOSE_SECONDS = 30;

class Application {
  isStopped = false;
  #openSteps = 0;
  #context;
  #parts;
  #preparation;

  /** Each part gets the context: `clients`, `recorder`, `options` and the `prefix` of all keys. */
  constructor(context) {
    this.#context = context;
    // A node sweeps expiries in 16 buckets by slot. steady:jobs is in the fourth, so most keys lie behind its backlog.
    this.#parts = {
      deep: new ListQueue(context, 'deep', 1000), shallow: new ListQueue(context, 'jobs', 0),
      stream: new StreamQueue(context), bull: new BullQueue(context), limiter: new RateLimiter(context),
      pages: new ExpiringKeys(context, PAGES), sessions: new ExpiringKeys(context, SESSIONS),
      profiles: new Profiles(context),
    };
  }

  /** A failure waits for the other parts, so that none writes after the keys are deleted. */
  async #all(phase) {
    const results = Object.values(this.#parts).map(part => part[phase]?.());
    await Promise.allSettled(results);
    await Promise.all(results);
  }

  prepare() {
    return this.#preparation = this.#all('prepare');
  }

  start() {
    const { pages, profiles, sessions, limiter, bull, deep, shallow, stream } = this.#parts;
    const rates = [[pages, 90], [profiles, 10], [sessions, 30], [limiter, 30], [bull, 10], [deep, 15], [shallow, 15],
      [stream, 5]];
    rates.forEach(([part, perSecond]) => this.#repeat(perSecond, dueAt => part.step(dueAt)));
    this.#repeat(90, dueAt => pages.readLatest(dueAt));
  }

  /** Starts steps as a Poisson process, whether or not the earlier ones have ended. */
  async #repeat(perSecond, step) {
    const { options, recorder } = this.#context;
    for (let dueAt = nowSeconds(); !this.isStopped;) {
      if (this.#openSteps < MAX_OPEN_STEPS) {
        this.#openSteps++;
        step(dueAt).finally(() => this.#openSteps--);
      } else {
        recorder.onError({ command: 'any', error: `not sent, because ${MAX_OPEN_STEPS} steps are open` });
      }
      dueAt -= Math.log(1 - Math.random()) / (perSecond * options.load / 100);
      while (nowSeconds() < dueAt) {
        await sleep(Math.ceil(1000 * (dueAt - nowSeconds())) / 1000);
      }
    }
  }

  runBacklog = jobs => this.#parts.shallow.runBacklog(jobs);

  /** The most keys with an expiry that were live at some time from then until now. */
  maxLiveKeys(since) {
    return Object.values(this.#parts).reduce((keys, part) => keys + (part.maxLiveKeys?.(since) ?? 0), 0);
  }

  async #stop() {
    this.isStopped = true;
    await this.#preparation.catch(() => {});
    await until('all steps have ended', () => this.#openSteps === 0, { limitSeconds: 5 * TIMEOUT_SECONDS });
  }

  /** Ends the load, and makes the remaining checks. */
  async finish() {
    await this.#stop();
    await this.#all('finish');
  }

  /** Ends all writes, without checks. */
  async close() {
    this.#context.recorder.close();
    await within(CLOSE_SECONDS, this.#stop());
    await within(CLOSE_SECONDS, this.#all('close'));
    if (this.#openSteps > 0) {
      console.error(`${this.#openSteps} steps are still open, so keys under ${this.#context.prefix} may be left`);
    }
  }
}

module.exports = { Application };
