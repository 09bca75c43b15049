// The clients of the benchmarks distance and layouts. Each place has its own, and none repeats a request.
'use strict';
const net = require('node:net');
const { setImmediate: nextTurn } = require('node:timers/promises');
const { findClients } = require('./load');
const { nowSeconds, sleep } = require('./processes');

/** Reads find their keys. Writes have so many keys that they seldom meet. */
const READ_KEYS = 200;
const WRITTEN_KEYS = 100_000;
const VALUE = 'x'.repeat(100);
const SCRIPT = "local n = redis.call('incr', KEYS[1]) redis.call('pexpire', KEYS[1], 60000) return n";
/** A job takes several scripts, one after the other. */
const REQUESTS_OF_A_JOB = 10;
const JOB_TIMEOUT_SECONDS = 20;
/** This part of a run comes before it, and counts only for the errors. */
const LEAD_IN = 0.2;

const key = (prefix, keys) => `${prefix}:${Math.floor(Math.random() * keys)}`;

/** The commands of one request of each test. */
const READS = {
  get: () => [['GET', key('string', READ_KEYS)]],
  hget: () => [['HGET', key('hash', READ_KEYS), 'field']],
};
const WRITES = {
  set: () => [['SET', key('set', WRITTEN_KEYS), VALUE]],
  hset: () => [['HSET', key('hset', WRITTEN_KEYS), 'field', VALUE]],
  script: () => [['EVAL', SCRIPT, 1, key('script', WRITTEN_KEYS)]],
  multi: (name = key('multi', WRITTEN_KEYS)) =>
    [['MULTI'], ['HSET', name, 'field', VALUE], ['EXPIRE', name, 600], ['EXEC']],
  'hot-counter': () => [['INCR', 'hot']],
};

/** The options of ioredis have no source address, which names the client's machine. */
function connect({ host, port, localAddress }) {
  const Redis = require(findClients().ioredis);
  class Connector extends Redis.AbstractConnector {
    async connect() {
      return this.stream = net.connect({ host, port, localAddress, noDelay: true });
    }
  }
  return new Redis({ Connector, maxRetriesPerRequest: null }).on('error', () => {});
}

/** Sends the commands in one packet. */
async function send(redis, commands) {
  const results = await redis.pipeline(commands.map(words => ['call', ...words])).exec();
  const error = results.flat(2).find(result => result instanceof Error);
  if (error) {
    throw error;
  }
  return results.map(([, reply]) => reply);
}

/** The connections of one place to one server. */
class LocalClients {
  #open = new Map();

  /** `afterWrite` has the commands that follow each write. */
  static async connect(address, connections, afterWrite = []) {
    const place = Object.assign(new LocalClients(), { address, afterWrite });
    await Promise.all(Array.from({ length: connections }, () => {
      const redis = connect(address);
      place.#open.set(redis, 0);
      return redis.ping();
    }));
    return place;
  }

  /** A request waits behind another one only if all connections are busy. */
  async send(commands) {
    const [redis, open] = [...this.#open].reduce((least, each) => each[1] < least[1] ? each : least);
    this.#open.set(redis, open + 1);
    try {
      return await send(redis, commands);
    } finally {
      this.#open.set(redis, this.#open.get(redis) - 1);
    }
  }

  async request(test) {
    const [reply] = await this.send(READS[test]?.() ?? [...WRITES[test](), ...this.afterWrite]);
    if (READS[test] && reply !== VALUE) {
      throw new Error(`${test} has not found its value`);
    }
  }

  fill() {
    return Promise.all(Array.from({ length: READ_KEYS },
      (_, i) => this.send([['SET', `string:${i}`, VALUE], ['HSET', `hash:${i}`, 'field', VALUE]])));
  }

  close() {
    this.#open.forEach((_, redis) => redis.disconnect());
  }
}

/**
 * Calls `request` at random times and places, without waiting. Returns the ms of each place, and the errors. The load
 * continues until the measured requests have ended. Otherwise Redis may need a second for the last WAITAOF.
 */
async function arrive(places, request, { rate, seconds }) {
  const [millis, errors, open] = [places.map(() => []), [], []];
  const begin = nowSeconds() + LEAD_IN * seconds;
  let measuring = 0;
  for (let due = nowSeconds(); due < begin + seconds || measuring > 0; due -= Math.log(1 - Math.random()) / rate) {
    // A load that is late must still read its replies.
    await (due > nowSeconds() ? sleep(due - nowSeconds()) : nextTurn());
    const [index, sent] = [Math.floor(Math.random() * places.length), nowSeconds()];
    const counts = sent >= begin && due < begin + seconds;
    measuring += counts ? 1 : 0;
    open.push(request(places[index], index)
      .then(() => counts && millis[index].push(1000 * (nowSeconds() - sent)), error => errors.push(error))
      .then(() => measuring -= counts ? 1 : 0));
  }
  await Promise.all(open);
  return { millis, errors };
}

/** Each place has a producer and a worker of one queue. A job's time ends when a worker has completed it. */
async function runJobs(places, { rate, seconds }) {
  const { Queue, Worker } = require(findClients().bullmq);
  const [name, completions, errors] = [`jobs-${Date.now()}`, new Map(), []];
  const connections = places.map(place => connect(place.address));
  const queues = connections.map(connection => new Queue(name, { connection }));
  const workers = connections.map(connection => new Worker(name, async () => {}, { connection, concurrency: 8 })
    .on('completed', job => completions.get(job.data)?.()));
  const clients = [...workers, ...queues].map(client => client.on('error', error => errors.push(error)));
  await Promise.all(clients.map(client => client.waitUntilReady()));
  const result = await arrive(places, (_, index) => new Promise((resolve, reject) => {
    const job = completions.size;
    completions.set(job, resolve);
    setTimeout(() => reject(new Error(`a job has taken over ${JOB_TIMEOUT_SECONDS} s`)), 1000 * JOB_TIMEOUT_SECONDS);
    queues[index].add('job', job, { removeOnComplete: true }).catch(reject);
  }), { rate: rate / REQUESTS_OF_A_JOB, seconds });
  result.errors.push(...errors);
  await Promise.all(clients.map(client => client.close(true)));
  connections.forEach(connection => connection.disconnect());
  return result;
}

/** Runs a test from all places. `load` has the `rate` of all places together, and the `seconds`. */
const runTest = (test, places, load) =>
  test === 'bullmq' ? runJobs(places, load) : arrive(places, place => place.request(test), load);

/** Lets Java compile the code of these tests. */
const warmUp = (tests, places, seconds) => Promise.all(
  tests.map(test => runTest(test, places, { rate: test === 'bullmq' ? 300 : 120, seconds: seconds / (1 + LEAD_IN) })));

const percentile = (millis, percent) =>
  [...millis].sort((a, b) => a - b)[Math.ceil(millis.length * percent / 100) - 1] ?? NaN;

module.exports = { LocalClients, percentile, runTest, warmUp };
