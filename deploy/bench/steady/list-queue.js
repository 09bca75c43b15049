// A queue in a list that keeps its depth.
'use strict';
const { settledAt, untilAcknowledged } = require('./clients');
const { Jobs } = require('./jobs');

const JOBS_IN_A_PART = 500;

class ListQueue {
  #jobs;
  #openSteps = 0;
  /** Each may have taken `count` jobs that no client has seen. */
  #unknownPops = [];

  constructor(context, name, depth) {
    Object.assign(this, context, { key: context.prefix + name, depth });
    this.#jobs = new Jobs(this.key, this.recorder);
  }

  prepare() {
    return this.#fill(this.depth);
  }

  async step(dueAt) {
    this.#openSteps++;
    const push = await this.#push(1, dueAt);
    if (!push.error) {
      // Failed requests leave jobs behind, which later steps take.
      await this.#pop(push.reply > this.depth + this.#openSteps ? 2 : 1);
    }
    this.#openSteps--;
  }

  #push(count, dueAt) {
    return this.#jobs.add(count,
      values => this.clients.start('queues', 'RPUSH', this.key, redis => redis.rpush(this.key, values), dueAt));
  }

  async #pop(count) {
    const pop = await this.clients.send('queues', 'LPOP', this.key,
      async redis => [await redis.lpop(this.key, ...count > 1 ? [count] : []) ?? []].flat());
    if (pop.outcome === 'unknown') {
      this.#unknownPops.push({ from: pop.sentAt, to: settledAt(pop), count });
    } else if (!pop.error) {
      const last = pop.reply.map(value => this.#jobs.onArrival(value)).at(-1);
      // A list keeps its order, so all earlier jobs have left it.
      for (const job of this.#jobs.missing(pop.reply.length < count ? pop.sentAt : last?.push.sentAt ?? -Infinity)) {
        job.goneAt ??= pop.endedAt;
      }
    }
    return pop;
  }

  async #fill(jobs) {
    for (let left = jobs; left > 0; left -= JOBS_IN_A_PART) {
      await untilAcknowledged(() => this.#push(Math.min(left, JOBS_IN_A_PART)));
    }
  }

  async #drain() {
    for (let taken = JOBS_IN_A_PART; taken === JOBS_IN_A_PART;) {
      taken = (await untilAcknowledged(() => this.#pop(JOBS_IN_A_PART))).reply.length;
    }
  }

  async runBacklog(jobs) {
    await this.#fill(jobs);
    await this.#drain();
  }

  /** A pop without a reply explains a missing job only if it may have run while that job was in the list. */
  async finish() {
    await this.#drain();
    for (const job of [...this.#jobs.missing()].sort((a, b) => a.goneAt - b.goneAt)) {
      const pop = this.#unknownPops.find(it => it.count > 0 && it.from < job.goneAt && it.to > job.push.sentAt);
      if (pop) {
        pop.count--;
        this.recorder.onUndecided();
      } else {
        this.#jobs.onLost(job);
      }
    }
  }
}

module.exports = { ListQueue };
