// The cost of commands on collections of three sizes: node large-collection.js PORT PIDS ELEMENTS SECONDS [PATTERN]
// PIDS are the processes of the server. PATTERN is a regular expression for the rows. See large-collection.sh.
'use strict';
const fs = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const Redis = require('ioredis');

const SMALL = 100;
const BATCH = 2000;
const MICROS_OF_A_TICK = 10_000;
const pids = process.argv[3].trim().split(/\s+/);
const [port, , large, seconds] = process.argv.slice(2).map(Number);
const chosen = new RegExp(process.argv[6] ?? '');
const redis = new Redis(port, '127.0.0.1');

/** The elements are numbered. Each function returns the command that adds or removes some of them. */
const TYPES = {
  hash: {
    add: (key, numbers) => ['HSET', key, ...numbers.flatMap(number => [`e${number}`, number])],
    remove: (key, numbers) => ['HDEL', key, ...numbers.map(number => `e${number}`)],
    steps: ['HGET $ e$mid', 'HSET $ e$mid 1', 'HINCRBY $ e$mid 1', 'HSET $ new 1; HDEL $ new', 'HLEN $', 'HRANDFIELD $',
      'HSCAN $ 0 COUNT 10', 'EXPIRE $ 100000', 'TYPE $'],
    whole: 'HGETALL $',
  },
  set: {
    add: (key, numbers) => ['SADD', key, ...numbers.map(number => `e${number}`)],
    remove: (key, numbers) => ['SREM', key, ...numbers.map(number => `e${number}`)],
    steps: ['SISMEMBER $ e$mid', 'SADD $ new; SREM $ new', 'SCARD $', 'SRANDMEMBER $', 'SPOP $; SADD $ $reply',
      'SSCAN $ 0 COUNT 10', 'SINTER $ few', 'SINTERCARD 2 $ few', 'SDIFF few $'],
    whole: 'SMEMBERS $',
  },
  zset: {
    add: (key, numbers) => ['ZADD', key, ...numbers.flatMap(number => [number, `e${number}`])],
    remove: (key, numbers) => ['ZREM', key, ...numbers.map(number => `e${number}`)],
    steps: ['ZSCORE $ e$mid', 'ZINCRBY $ 0 e$mid', 'ZCARD $', 'ZRANGE $ 0 9', 'ZRANGE $ -10 -1',
      'ZRANGEBYSCORE $ $mid +inf LIMIT 0 10', 'ZCOUNT $ $mid $mid', 'ZRANK $ e$first', 'ZRANK $ e$last',
      'ZADD $ -1 new; ZPOPMIN $', 'ZADD $ -1 new; ZREMRANGEBYRANK $ 0 -$over', 'ZADD $ -1 new; ZREMRANGEBYSCORE $ -1 -1',
      'ZRANDMEMBER $', 'ZINTER 2 $ few'],
    whole: 'ZRANGE $ 0 -1',
    skipping: ['ZRANK $ e$mid', 'ZRANGE $ $half $half'],
  },
  list: {
    add: (key, numbers) => ['RPUSH', key, ...numbers.map(number => `e${number}`)],
    remove: (key, numbers) => ['LPOP', key, numbers.length],
    steps: ['LLEN $', 'LRANGE $ 0 9', 'LRANGE $ -10 -1', 'LINDEX $ -1', 'LSET $ 1 other', 'LPUSH $ new; LPOP $',
      'RPUSH $ new; RPOP $', 'LPUSH $ new; LREM $ 1 new', 'LPOS $ e$first', 'LINSERT $ BEFORE e$first new; LPOP $',
      'LPUSH $ new; LTRIM $ 1 -1', 'LMOVE $ $ LEFT RIGHT'],
    whole: 'LRANGE $ 0 -1',
    skipping: ['LINDEX $ $half'],
  },
};

/** The name in a line of stat may contain spaces, so the fields are counted from its ")". */
const cpuMicros = () => pids.map(pid => fs.readFileSync(`/proc/${pid}/stat`, 'latin1').split(') ').pop().split(' '))
  .reduce((sum, fields) => sum + (Number(fields[11]) + Number(fields[12])) * MICROS_OF_A_TICK, 0);

async function inBatches(command, key, from, to) {
  for (let first = from; first < to; first += BATCH) {
    await redis.call(...command(key, Array.from({ length: Math.min(BATCH, to - first) }, (_, i) => first + i)));
  }
}

/** Waits until the server has finished the background work that a fill causes, for a minute at most. */
async function awaitCalm() {
  for (let i = 0, before = -Infinity; i < 60 && cpuMicros() - before > 150_000; i++) {
    before = cpuMicros();
    await sleep(1000);
  }
}

/** The CPU time of the server for one step, in microseconds. */
async function cost(step, { key, first, size }) {
  const values = { '': key, first, last: first + size - 1, mid: first + size / 2, half: size / 2, over: size + 1 };
  const before = cpuMicros();
  let count = 0;
  for (const end = Date.now() + seconds * 1000; Date.now() < end; count++) {
    for (const command of step.split('; ')) {
      values.reply = await redis.call(...command.replace(/\$(\w*)/g, (_, name) => values[name]).split(' '));
    }
  }
  return (cpuMicros() - before) / count;
}

function print(title, ...cells) {
  console.log(title.padEnd(46) + cells.map(cell => cell.padStart(12)).join(''));
}

async function compare(step, collections, isSkipping) {
  await cost(step, collections.warm);
  const small = await cost(step, collections.small);
  const big = step === collections.whole ? NaN : await cost(step, collections.large);
  const used = await cost(step, collections.used);
  const shown = (value, digits) => Number.isNaN(value) ? '-' : value.toFixed(digits);
  print(step.replaceAll(/\$(\w*)/g, (_, name) => name === '' ? 'key' : `<${name}>`),
    ...[small, big, used].map(micros => shown(micros, 0)),
    isSkipping ? `${shown((big - small) / (large / 2), 2)} us/el` : shown(big / small, 2), shown(used / small, 2));
}

async function once(...words) {
  const before = cpuMicros();
  const begin = Date.now();
  const reply = await redis.call(...words).catch(String);
  console.log(`${words.join(' ')}: ${Date.now() - begin} ms, CPU ${(cpuMicros() - before) / 1000} ms: ${reply}`);
}

async function measure(type, { add, remove, steps, whole, skipping = [] }) {
  const rows = [whole, ...steps, ...skipping].filter(step => chosen.test(`${type} ${step}`));
  if (rows.length === 0) {
    return;
  }
  const of = (name, first, size) => ({ key: `${type}:${name}`, first, size });
  const collections = {
    whole, warm: of('warm', 0, SMALL), small: of('small', 0, SMALL), large: of('large', 0, large),
    used: of('used', large, SMALL),
  };
  for (const { key, first, size } of [collections.warm, collections.small, collections.large, collections.used]) {
    await inBatches(add, key, 0, first + size);
    await inBatches(remove, key, 0, first);
  }
  await awaitCalm();
  console.log();
  print(`${type}: us of CPU`, `${SMALL}`, `${large}`, 'used', `large/${SMALL}`, `used/${SMALL}`);
  for (const step of rows) {
    await compare(step, collections, skipping.includes(step));
  }
  await once('RENAME', collections.large.key, `${type}:renamed`);
  await once(...type === 'list' ? ['LTRIM', 'list:renamed', -10, -1] : ['DEL', `${type}:renamed`]);
}

async function main() {
  await redis.sadd('few', 'e1', 'e2', 'e3');
  for (const [type, description] of Object.entries(TYPES)) {
    await measure(type, description);
  }
  redis.disconnect();
}

main().catch(error => {
  console.error(error);
  process.exit(1);
});
