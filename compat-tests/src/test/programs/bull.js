// Bull: node bull.js JOBS NODES PORT
// NODES and PORT are those of jobs.js. The program prints "half" after a fifth of the jobs, and waits for a line. Then it
// goes on, prints "busy" while jobs wait and run, and at last a summary.
'use strict';
const readline = require('node:readline');
const { setTimeout: sleep } = require('node:timers/promises');
const Queue = require('bull');
const Redis = require('ioredis');

const startNodes = process.argv[3].split(',').map(node => node.split(':'))
  .map(([host, port]) => ({ host, port: Number(port) }));
// All keys of a queue are in one slot, as a cluster client needs it. Different queues are on different nodes.
const QUEUES = 3;
const JOBS = Number(process.argv[2]);
const OPEN_JOBS = 200;
const WORKERS = 8;
const done = new Set();
const results = [];

/** ioredis 5.9 may ask a new connection for INFO after it has subscribed. Without the ready check it does not. */
function createClient(type) {
  const options = { maxRetriesPerRequest: null, enableReadyCheck: false };
  const client = type === 'subscriber'
    ? new Redis(Number(process.argv[4]), options) : new Redis.Cluster(startNodes, { redisOptions: options });
  client.on('error', () => {});
  return client;
}

/** A job whose reply is lost with the node is stalled, until a check finds it. */
function open(number) {
  const settings = { stalledInterval: 3000, maxStalledCount: 100 };
  const queue = new Queue('greetings', { createClient, prefix: `{bull-${number}}`, settings });
  queue.on('error', () => {});
  queue.process(WORKERS, async job => {
    if (job.data.fails && job.attemptsMade === 0) {
      throw new Error('the first attempt fails, as it should');
    }
    done.add(job.data.number);
    return `done ${job.data.number}`;
  });
  return queue;
}

async function until(condition) {
  while (!await condition()) {
    await sleep(20);
  }
}

/** Of each tenth of the jobs, one is for later, one has a priority, and one fails at first. */
async function push(queues, from, to) {
  let next = from;
  await Promise.all(Array.from({ length: 24 }, async () => {
    while (next < to) {
      const number = next++;
      const special = [{ delay: 500 }, { priority: 1 }, { attempts: 5, backoff: 100 }][number % (JOBS / 10)];
      await until(() => number - done.size < OPEN_JOBS);
      const job = await queues[number % QUEUES].add({ number, fails: number % (JOBS / 10) === 2 },
        special ?? { removeOnComplete: true });
      if (special) {
        results.push(job.finished().then(result => result === `done ${number}`));
      }
    }
  }));
}

async function left(queues) {
  const counts = await Promise.all(queues.map(queue => queue.getJobCounts()));
  return counts.reduce((sum, it) => sum + it.waiting + it.active + it.delayed + it.failed, 0);
}

async function main() {
  setTimeout(() => {
    console.error(`only ${done.size} jobs are done`);
    process.exit(1);
  }, 480_000).unref();
  const queues = Array.from({ length: QUEUES }, (_, number) => open(number));
  await push(queues, 0, JOBS / 5);
  console.log('half');
  await new Promise(resolve => readline.createInterface({ input: process.stdin }).once('line', resolve));
  await push(queues, JOBS / 5, JOBS / 5 + OPEN_JOBS);
  console.log('busy');
  await push(queues, JOBS / 5 + OPEN_JOBS, JOBS);
  await until(async () => done.size === JOBS && await left(queues) === 0);
  console.log(JSON.stringify({ jobs: done.size, results: (await Promise.all(results)).filter(Boolean).length }));
  process.exit(0);
}

main().catch(error => {
  console.error(error);
  process.exit(1);
});
