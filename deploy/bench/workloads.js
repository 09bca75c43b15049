// What Redis programs do all day: node workloads.js PORT[,PORT…] SECONDS [NAME…]
// The clients are spread over the ports. Prints a line for each workload: its name, operations a second, and errors.
// Variables for all but Bull and BullMQ: CLIENTS; WAITAOF waits for a replica after each step.
'use strict';
const { setTimeout: sleep } = require('node:timers/promises');
const Queue = require('bull');
const BullMq = require('bullmq');
const Redis = require('ioredis');

const CLIENTS = Number(process.env.CLIENTS ?? 24);
const { WAITAOF } = process.env;
const JOB = 'x'.repeat(200);
const WINDOW = `redis.call('zremrangebyscore', KEYS[1], 0, ARGV[1] - 1000)
  if redis.call('zcard', KEYS[1]) >= 100 then return 0 end
  redis.call('zadd', KEYS[1], ARGV[1], ARGV[2]) redis.call('pexpire', KEYS[1], 1000) return 1`;
const TRANSFER = `redis.call('decrby', KEYS[1], 1) return redis.call('incrby', KEYS[2], 1)`;

const ports = process.argv[2].split(',').map(Number);
const seconds = Number(process.argv[3]);
const address = client => ({ port: ports[client % ports.length], host: '127.0.0.1', maxRetriesPerRequest: null });
const random = bound => Math.floor(Math.random() * bound);
const fresh = () => Math.random().toString(36).slice(2, 9);
let errors = [];
const onError = error => errors.push(error);

async function exec(transaction) {
  for (const [error] of await transaction.exec()) {
    if (error) {
      throw error;
    }
  }
}

/** Each client repeats its step. */
const repeat = (clients, step) => async () => {
  const name = fresh();
  const end = Date.now() + seconds * 1000;
  let count = 0;
  await Promise.all(Array.from({ length: clients }, async (_, client) => {
    const redis = new Redis(address(client));
    while (Date.now() < end) {
      await step(redis, name).then(() => WAITAOF && redis.call('WAITAOF', 1, 1, 0))
        .then(() => count += Date.now() < end, onError);
    }
    redis.disconnect();
  }));
  return count;
};

/** One producer keeps 32 jobs open. Two workers take 8 each at a time. Counts finished jobs. */
const jobs = open => async () => {
  let added = 0;
  let finished = 0;
  let isRunning = true;
  const { add, clients } = open(fresh(), () => finished++);
  Array.from({ length: 8 }, async () => {
    while (isRunning) {
      if (added - finished < 32) {
        await add({ n: added++ }, { removeOnComplete: true }).catch(error => {
          onError(error);
          added--;
        });
      } else {
        await sleep(1);
      }
    }
  });
  await sleep(seconds * 1000);
  isRunning = false;
  const count = finished;
  await Promise.race([Promise.all(clients.map(client => client.close())), sleep(3000)]);
  return count;
};

function bull(name, onFinished) {
  const clients = [0, 1, 2].map(client => new Queue(name, { redis: address(client) }).on('error', onError));
  clients.slice(1).forEach(queue => queue.on('completed', onFinished).process(8, async () => {}));
  return { add: (job, options) => clients[0].add(job, options), clients };
}

function bullMq(name, onFinished) {
  const queue = new BullMq.Queue(name, { connection: address(0) });
  const workers = [1, 2].map(client => new BullMq.Worker(name, async () => {},
    { connection: address(client), concurrency: 8 }).on('completed', onFinished).on('error', onError));
  return { add: (job, options) => queue.add('job', job, options), clients: [queue, ...workers] };
}

/** The clients add entries one by one. A group of 8 consumers takes up to 16 at a time. Counts acknowledged entries. */
async function streamGroup() {
  const key = fresh();
  const consumers = Array.from({ length: 8 }, (_, client) => new Redis(address(client)));
  await consumers[0].xgroup('CREATE', key, 'workers', '$', 'MKSTREAM');
  const end = Date.now() + seconds * 1000;
  let count = 0;
  const consume = async (redis, client) => {
    const found = await redis.xreadgroup('GROUP', 'workers', client, 'COUNT', 16, 'BLOCK', 100, 'STREAMS', key, '>');
    const acknowledged = found ? await redis.xack(key, 'workers', ...found[0][1].map(([id]) => id)) : 0;
    count += Date.now() < end ? acknowledged : 0;
  };
  await Promise.all([repeat(CLIENTS, redis => redis.xadd(key, '*', 'job', JOB))(),
    ...consumers.map(async (redis, client) => {
      while (Date.now() < end) {
        await consume(redis, client).catch(onError);
      }
      redis.disconnect();
    })]);
  return count;
}

const transfer = keys => (redis, name) => redis.eval(TRANSFER, 2, `${name}:${random(keys)}`, `${name}:${random(keys)}`);

const workloads = {
  bull: jobs(bull),
  bullmq: jobs(bullMq),
  'stream-group': streamGroup,
  // The commands of Sidekiq and Resque for one job.
  'list-queue': repeat(CLIENTS, async (redis, name) => {
    await exec(redis.multi().sadd(`${name}:queues`, 'default').lpush(`${name}:default`, JOB));
    await redis.brpop(`${name}:default`, 1);
  }),
  'sliding-window': repeat(CLIENTS,
    (redis, name) => redis.eval(WINDOW, 1, `${name}:${random(1000)}`, Date.now(), fresh())),
  session: repeat(CLIENTS, (redis, name) => {
    const key = `${name}:${random(10_000)}`;
    return exec(redis.multi().hset(key, 'user', JOB, 'seen', Date.now(), 'csrf', fresh()).expire(key, 600));
  }),
  'transfer-of-16': repeat(CLIENTS, transfer(16)),
  'multi-of-10': repeat(CLIENTS,
    (redis, name) => exec(redis.multi(Array.from({ length: 10 }, () => ['set', `${name}:${random(100_000)}`, JOB])))),
  'plain-set': repeat(CLIENTS, (redis, name) => redis.set(`${name}:${random(10_000)}`, JOB)),
  'one-client': repeat(1, transfer(100_000)),
};

async function main() {
  process.on('unhandledRejection', onError);
  for (const name of process.argv.length > 4 ? process.argv.slice(4) : Object.keys(workloads)) {
    errors = [];
    const count = await workloads[name]();
    console.log(name, Math.round(count / seconds), errors.length);
    if (errors.length > 0) {
      console.error(`${name} at ${ports}: ${String(errors[0]).slice(0, 200)}`);
    }
  }
}

main().then(() => process.exit(0), error => {
  console.error(error);
  process.exit(1);
});
