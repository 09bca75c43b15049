// BullMQ: node bullmq.js JOBS PORT PORT
// The ports are the client ports of two nodes that stay up. The program prints its lines as bull.js does.
'use strict';
const readline = require('node:readline');
const { setTimeout: sleep } = require('node:timers/promises');
const { FlowProducer, Queue, QueueEvents, Worker } = require('bullmq');

const JOBS = Number(process.argv[2]);
const OPEN_JOBS = 200;
const LIMITED = { max: 5, duration: 300 };
const ports = process.argv.slice(3).map(Number);
const at = node => ({ connection: { host: '127.0.0.1', port: ports[node], maxRetriesPerRequest: null } });
const done = new Set();
const announced = new Set();
const repeated = [];
let runs = 0;
let early = 0;

async function until(condition) {
  while (!await condition()) {
    await sleep(20);
  }
}

async function work(job) {
  if (job.data.fails && job.attemptsMade === 0) {
    repeated.push(job.data.number);
    throw new Error('the first attempt fails, as it should');
  }
  early += Date.now() < job.timestamp + (job.opts.delay ?? 0);
  runs++;
  done.add(job.data.number);
  return job.data.number;
}

/** Of each tenth of the jobs, one is for later, one has a priority, and one fails at first. */
async function push(queue, from, to) {
  let next = from;
  await Promise.all(Array.from({ length: 24 }, async () => {
    while (next < to) {
      const number = next++;
      const special = [{ delay: 500 }, { priority: 1 }, { attempts: 2, backoff: 100 }][number % (JOBS / 10)];
      await until(() => number - announced.size < OPEN_JOBS);
      await queue.add('note', { number, fails: number % (JOBS / 10) === 2 }, { removeOnComplete: true, ...special });
    }
  }));
}

/** A parent runs after its children, and adds their results. */
async function flow() {
  const events = new QueueEvents('sums', at(1));
  await events.waitUntilReady();
  new Worker('squares', async job => job.data ** 2, at(0));
  new Worker('sums', async job => Object.values(await job.getChildrenValues()).reduce((a, b) => a + b), at(1));
  const children = Array.from({ length: 10 }, (_, i) => ({ name: 'square', queueName: 'squares', data: i + 1 }));
  const { job } = await new FlowProducer(at(0)).add({ name: 'sum', queueName: 'sums', children });
  return job.waitUntilFinished(events);
}

/** Two workers share a rate limit. Returns whether four windows of jobs have taken the time of three. */
async function isLimited() {
  const begin = Date.now();
  let finished = 0;
  [0, 1].forEach(node => new Worker('limited', async () => finished++, { ...at(node), limiter: LIMITED }));
  await new Queue('limited', at(0)).addBulk(Array.from({ length: 4 * LIMITED.max }, () => ({ name: 'step' })));
  await until(() => finished === 4 * LIMITED.max);
  return Date.now() - begin >= 3 * LIMITED.duration;
}

async function main() {
  setTimeout(() => {
    console.error(`only ${done.size} jobs are done, and ${announced.size} announced`);
    process.exit(1);
  }, 480_000).unref();
  const queue = new Queue('notes', at(0));
  const events = new QueueEvents('notes', { ...at(1), lastEventId: '0' });
  events.on('completed', ({ returnvalue }) => announced.add(returnvalue));
  [0, 1].forEach(node => new Worker('notes', work, { ...at(node), concurrency: 8, lockDuration: 300_000 }));
  await push(queue, 0, JOBS / 5);
  console.log('half');
  await new Promise(resolve => readline.createInterface({ input: process.stdin }).once('line', resolve));
  await push(queue, JOBS / 5, JOBS / 5 + OPEN_JOBS);
  console.log('busy');
  const [sum, limited] = await Promise.all([flow(), isLimited(), push(queue, JOBS / 5 + OPEN_JOBS, JOBS)]);
  await until(() => announced.size === JOBS);
  console.log(JSON.stringify({ jobs: done.size, runs, repeated: repeated.length, early, sum, limited }));
  process.exit(0);
}

main().catch(error => {
  console.error(error);
  process.exit(1);
});
