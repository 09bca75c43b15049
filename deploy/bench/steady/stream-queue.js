// A trimmed stream with a consumer group. An entry whose reply was lost must be among the pending ones.
'use strict';
const { untilAcknowledged } = require('./clients');
const { Jobs } = require('./jobs');

const GROUP = 'all';
const KEPT_ENTRIES = 500;
const ENTRIES_IN_A_READ = 100;

class StreamQueue {
  #jobs;
  /** The times in the ids of the latest entries that have arrived. */
  #arrivedMillis = [];
  #mayHavePending = false;
  /** The consumer's work. It reads and acknowledges in sequence, while the producer keeps its rate. */
  #consumption;
  #hasNews = false;
  /** The ids of the entries that have arrived, and may still be pending. */
  #unacknowledged = new Set();

  constructor(context) {
    Object.assign(this, context, { key: `${context.prefix}stream` });
    this.#jobs = new Jobs(this.key, this.recorder);
  }

  prepare() {
    return this.clients.retry('XGROUP', this.key, redis => redis.xgroup('CREATE', this.key, GROUP, 0, 'MKSTREAM')
      .catch(error => error.message.startsWith('BUSYGROUP') || Promise.reject(error)));
  }

  async step(dueAt) {
    // MAXLEN would drop unread entries if the consumer falls behind.
    const minId = [...this.#jobs.missing()]
      .reduce((min, job) => Math.min(min, parseInt(job.push.reply)), this.#arrivedMillis[0] ?? 0);
    await this.#jobs.add(1, ([value]) => this.clients.start('queues', 'XADD', this.key,
      redis => redis.xadd(this.key, 'MINID', '~', minId, '*', 'job', value), dueAt));
    this.#hasNews = true;
    if (!this.#consumption) {
      await (this.#consumption = this.#consume());
    }
  }

  async #consume() {
    while (this.#hasNews) {
      this.#hasNews = false;
      if (this.#mayHavePending) {
        this.#mayHavePending = (await this.#take('0')).reply?.length !== 0;
      }
      if ((await this.#take('>')).error) {
        this.#mayHavePending = true;
      }
    }
    this.#consumption = undefined;
  }

  /** Reads new entries (>) or pending ones (0), and acknowledges them. Returns the read, or the failed request. */
  async #take(from) {
    const read = await this.clients.send('queues', 'XREADGROUP', this.key, async redis => (await redis
      .xreadgroup('GROUP', GROUP, 'consumer', 'COUNT', ENTRIES_IN_A_READ, 'STREAMS', this.key, from))?.[0][1] ?? []);
    if (!read.reply?.length) {
      return read;
    }
    // A pending entry that was trimmed has no fields. If its job was acknowledged, it counts as lost in the end.
    const arrivals = read.reply.filter(([id, fields]) => from === '>' || fields && !this.#unacknowledged.has(id));
    for (const [id, fields] of arrivals) {
      this.#jobs.onArrival(fields[1]);
      this.#unacknowledged.add(id);
      this.#arrivedMillis = [...this.#arrivedMillis.slice(1 - KEPT_ENTRIES), parseInt(id)];
    }
    const ids = read.reply.map(([id]) => id);
    const ack = await this.clients.send('queues', 'XACK', this.key, redis => redis.xack(this.key, GROUP, ids));
    if (ack.error) {
      return ack;
    } else if (from === '>' && ack.reply !== ids.length) {
      this.recorder.onWrong('pending entry lost', this.key, `XACK of ${ids} returned ${ack.reply}`);
    }
    ids.forEach(id => this.#unacknowledged.delete(id));
    return read;
  }

  async finish() {
    for (const from of ['>', '0']) {
      for (let taken = ENTRIES_IN_A_READ; taken === ENTRIES_IN_A_READ;) {
        taken = (await untilAcknowledged(() => this.#take(from))).reply.length;
      }
    }
    [...this.#jobs.missing()].forEach(job => this.#jobs.onLost(job));
  }
}

module.exports = { StreamQueue };
