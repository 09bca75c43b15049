// The clients of the benchmark sick-node: BullMQ, sessions and plain requests, all at once. No client repeats a request.
'use strict';
const { hostOf } = require('./network');
const { nowSeconds, sleep } = require('./processes');

const CLIENTS = 8;
const OPEN_JOBS = 16;
const VALUE = 'x'.repeat(200);

const random = bound => Math.floor(Math.random() * bound);

const STEPS = {
  async sessions(redis) {
    const key = `session:${random(10_000)}`;
    const replies = await redis.multi().hset(key, 'user', VALUE, 'seen', Date.now()).expire(key, 1800).exec();
    replies.filter(([error]) => error).forEach(([error]) => { throw error; });
  },
  async plain(redis, client) {
    const [key, value] = [`plain:${client}:${random(1000)}`, `${random(1e9)}${VALUE}`];
    await redis.set(key, value, 'EX', 1800);
    if (await redis.get(key) !== value) {
      throw new Error('GET has missed the SET before it');
    }
  },
};

class SickLoad {
  isRunning = true;

  /** A limit is in operations a second, for each of the three loads; 0 for none. */
  constructor(ports, limit = 0) {
    this.take();
    this.gapSeconds = limit && 1 / limit;
    this.address = (client, port = ports[client % ports.length]) =>
      ({ port, host: hostOf(port), maxRetriesPerRequest: null });
    this.ends = [this.queue(), ...Object.keys(STEPS)
      .flatMap(name => Array.from({ length: CLIENTS }, (_, client) => this.repeat(name, client)))];
  }

  /** The rates, the longest request or gap between two jobs, and the errors since the last call. */
  take() {
    const { phase } = this;
    this.phase = { begin: nowSeconds(), counts: { bullmq: 0, sessions: 0, plain: 0 }, pause: 0, errors: [] };
    return phase && { ...phase, rates: Object.values(phase.counts).map(count => count / (nowSeconds() - phase.begin)) };
  }

  onError = error => this.phase.errors.push(String(error.message));

  onDone(name, begin) {
    this.phase.counts[name]++;
    this.phase.pause = Math.max(this.phase.pause, nowSeconds() - begin);
  }

  async repeat(name, client) {
    const redis = new (require('ioredis'))(this.address(client)).on('error', this.onError);
    while (this.isRunning) {
      const begin = nowSeconds();
      await STEPS[name](redis, client).then(() => this.onDone(name, begin), this.onError);
      if (this.gapSeconds) {
        await sleep(Math.max(0, begin + CLIENTS * this.gapSeconds - nowSeconds()));
      }
    }
    redis.disconnect();
  }

  async queue() {
    const { Queue, Worker } = require('bullmq');
    const queue = new Queue('jobs', { connection: this.address(0) }).on('error', this.onError);
    let [open, last] = [0, nowSeconds()];
    const workers = [0, 1].map(client => new Worker('jobs', async () => {},
      { connection: this.address(client), concurrency: CLIENTS }).on('error', this.onError).on('completed', () => {
      this.onDone('bullmq', last);
      [open, last] = [open - 1, nowSeconds()];
    }));
    for (; this.isRunning; await sleep(this.gapSeconds || 0.002)) {
      for (const most = this.gapSeconds ? Math.min(open + 1, OPEN_JOBS) : OPEN_JOBS; open < most; open++) {
        queue.add('job', {}, { removeOnComplete: true }).catch(error => this.onError(error) && open--);
      }
    }
    this.phase.pause = Math.max(this.phase.pause, nowSeconds() - last);
    await Promise.all([...workers, queue].map(client => client.close()));
  }

  /** Returns the last phase, with the requests that were still open. */
  async stop() {
    const last = this.take();
    this.isRunning = false;
    await Promise.all(this.ends);
    return { ...last, pause: Math.max(last.pause, this.phase.pause), errors: [...last.errors, ...this.phase.errors] };
  }
}

module.exports = { SickLoad };
