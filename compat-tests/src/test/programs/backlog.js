// Empties queues with a backlog in one call each, while another client increments a counter.
//
//   node backlog.js PORT JOBS [CASE…]
//
// It prints a line for each case, and exits with 0 only if all results are right and no INCR has failed.
const assert = require('node:assert/strict');
const { execFile } = require('node:child_process');
const { once } = require('node:events');
const { setTimeout: pause } = require('node:timers/promises');
const { promisify } = require('node:util');
const threads = require('node:worker_threads');
const { Queue, Worker } = require('bullmq');
const Redis = require('ioredis');

const [port, jobs] = threads.workerData ?? process.argv.slice(2, 4).map(Number);
const connection = { host: '127.0.0.1', port };
const redis = new Redis(connection);
const KEPT = 100;
const PART = 200;

// Writes the records of jobs directly, which is many times faster than running them.
async function fill(prefix, code) {
  for (let done = 0; done < jobs; done += PART) {
    await redis.eval(`for n = ARGV[1] + 1, ARGV[2] + 0 do local id = 'old' .. n ${code} end`, 1, prefix, done,
      Math.min(jobs, done + PART));
  }
}

const JOB = `redis.call('HSET', KEYS[1] .. id, 'name', 'mail', 'data', '{}', 'timestamp', 1)`;

function ofWaitingJobs(empty) {
  return async (queue, timed) => {
    await fill(queue.toKey(''), `${JOB} redis.call('LPUSH', KEYS[1] .. 'wait', id)`);
    await timed(() => empty(queue));
    assert.equal(await redis.exists(['wait', 'old1', `old${jobs}`].map(name => queue.toKey(name))), 0);
  };
}

const LARAVEL_POP = `
  foreach (['Container', 'Redis', 'Queue'] as $part) require "/usr/share/php/Illuminate/$part/autoload.php";
  $container = new Illuminate\\Container\\Container();
  $server = ['host' => '127.0.0.1', 'port' => (int) $argv[1]];
  $queue = new Illuminate\\Queue\\RedisQueue(
    new Illuminate\\Redis\\RedisManager($container, 'phpredis', ['default' => $server]));
  $queue->setContainer($container);
  exit($queue->pop($argv[2]) ? 0 : 1);`;

const CASES = {
  async removeOnComplete(queue, timed) {
    await fill(queue.toKey(''), `${JOB} redis.call('ZADD', KEYS[1] .. 'completed', n, id)`);
    await queue.add('mail', {}, { removeOnComplete: KEPT });
    let runs = 0;
    const worker = new Worker(queue.name, async () => runs++, { connection });
    worker.on('failed', (job, error) => assert.fail(error)).on('error', error => console.log(error.message));
    await timed(() => new Promise(completed => worker.on('completed', completed)));
    await worker.close();
    assert.deepEqual([runs, await queue.getCompletedCount(), await redis.exists(queue.toKey('old1'))], [1, KEPT, 0]);
  },
  clean: ofWaitingJobs(async queue => assert.equal((await queue.clean(0, 0, 'wait')).length, jobs)),
  drain: ofWaitingJobs(queue => queue.drain()),
  obliterate: ofWaitingJobs(queue => queue.obliterate()),
  async laravel({ name }, timed) {
    await fill(`queues:${name}:delayed`,
      `redis.call('ZADD', KEYS[1], 1, cjson.encode({id = id, attempts = 0, data = string.rep('x', 260)}))`);
    await timed(() => promisify(execFile)('php', ['-d', 'memory_limit=1G', '-r', LARAVEL_POP, port, name]));
    assert.deepEqual([await redis.llen(`queues:${name}`), await redis.zcard(`queues:${name}:delayed`)], [jobs - 1, 0]);
  },
};

// It has a thread of its own, so that a large reply to the queue does not count as its wait.
async function increment() {
  const waits = [];
  let isOver = false;
  threads.parentPort.once('message', () => { isOver = true; });
  await redis.ping();
  do {
    const start = performance.now();
    await redis.incr('backlog:bystander');
    waits.push(Math.round(performance.now() - start));
    await pause(10);
  } while (!isOver);
  threads.parentPort.postMessage(waits.sort((one, other) => one - other));
}

async function measure(name, action) {
  const bystander = new threads.Worker(__filename, { workerData: [port, jobs] });
  const start = Date.now();
  await action();
  const seconds = (Date.now() - start) / 1000;
  bystander.postMessage('over');
  const [waits] = await once(bystander, 'message');
  const at = share => waits[Math.floor(share * (waits.length - 1))];
  console.log(`${name}: ${jobs} jobs in ${seconds} s; INCR: median ${at(0.5)}, p99 ${at(0.99)}, longest ${at(1)} ms`);
}

async function main() {
  for (const name of process.argv.length > 4 ? process.argv.slice(4) : Object.keys(CASES)) {
    const queue = new Queue(`${name}${Date.now()}`, { connection });
    await CASES[name](queue, action => measure(name, action));
    await queue.close();
  }
}

(threads.isMainThread ? main() : increment()).then(() => redis.disconnect());
