// A queue of BullMQ with one worker. One job in five is delayed.
'use strict';
const { findClients } = require('../load');
const { nowSeconds, sleep } = require('../processes');
const { Jobs } = require('./jobs');

const NAME = 'mail';
const CONCURRENCY = 8;
const KEPT_JOBS = 500;
const DELAY_MILLIS = 2000;
/** BullMQ needs up to 90 s to find a job whose delivery was lost: 30 s for its lock, and two checks. */
const STALLED_SECONDS = 120;

class BullQueue {
  #jobs;
  #queues;
  #worker;
  /** For each job that has run without an acknowledged completion: how often it had stalled by then. */
  #stalls = new Map();

  constructor(context) {
    Object.assign(this, context, { key: `${context.prefix}bull:${NAME}` });
    this.#jobs = new Jobs(this.key, this.recorder);
  }

  async prepare() {
    const { Queue, Worker } = require(findClients().bullmq);
    const common = { prefix: `${this.prefix}bull`, skipVersionCheck: true };
    // A queue repeats the errors of its connection. The failed requests already count.
    this.#queues = new Map([...this.clients.connections('bullmq'), ...this.clients.connections('checks')]
      .map(connection => [connection, new Queue(NAME, { ...common, connection }).on('error', () => {})]));
    await Promise.all([...this.#queues.values()].map(queue => queue.waitUntilReady()));
    let node;
    const connection = this.clients.failoverOptions(chosen => node = chosen.name);
    const onError = error =>
      this.recorder.onError({ command: 'BullMQ worker', key: this.key, node, error: error.message });
    this.#worker = new Worker(NAME, async job => this.#onRun(job),
      { ...common, connection, concurrency: CONCURRENCY, maxStalledCount: Number.MAX_SAFE_INTEGER })
      .on('completed', job => this.#stalls.delete(job.id))
      .on('failed', (_, error) => onError(error))
      // After an error of its socket, the worker repeats its commands at another node.
      .on('error', error => error.syscall || onError(error));
  }

  step(dueAt) {
    const add = (redis, value) => this.#queues.get(redis).add('job', { value },
      { removeOnComplete: KEPT_JOBS, removeOnFail: KEPT_JOBS, delay: parseInt(value) % 5 === 0 ? DELAY_MILLIS : 0 });
    return this.#jobs.add(1,
      ([value]) => this.clients.start('bullmq', 'BullMQ add', this.key, redis => add(redis, value), dueAt));
  }

  /** If the completion of a job fails, BullMQ rightly runs it again as a stalled job. It may hide that failure. */
  #onRun({ id, data, stalledCounter }) {
    if (stalledCounter > 0) {
      this.recorder.onError({ command: 'BullMQ worker', key: `${this.key}:${id}`, error: 'a job has stalled' });
    }
    if (stalledCounter > this.#stalls.get(id)) {
      this.recorder.onUndecided();
    } else {
      this.#jobs.onArrival(data.value);
    }
    this.#stalls.set(id, stalledCounter);
  }

  /** The locks of jobs, and the key of the check for stalled ones. */
  maxLiveKeys = () => CONCURRENCY + 1;

  async finish() {
    for (let min = Infinity, progressAt = nowSeconds(); min > 0 && nowSeconds() < progressAt + STALLED_SECONDS;) {
      await sleep(0.25);
      const left = await this.clients.retry('BullMQ count', this.key,
        redis => this.#queues.get(redis).getJobCountByTypes('waiting', 'active', 'delayed'));
      if (left < min) {
        [min, progressAt] = [left, nowSeconds()];
      }
    }
    [...this.#jobs.missing()].forEach(job => this.#jobs.onLost(job));
    await this.close();
    // It would count as overdue in the end.
    await this.clients.retry('DEL', this.key, redis => redis.del(`${this.key}:stalled-check`));
  }

  async close() {
    await this.#worker?.close();
  }
}

module.exports = { BullQueue };
