// What the size of a collection costs. One connection runs each command on three collections of its type: a small one,
// a large one, and a used one. That is small again, after as many elements as the large one has came and went.
'use strict';
const { findClients } = require('./load');
const { Failure, awaitCalm, cpuMicros, memoryMib, nowSeconds } = require('./processes');
const { PATIENT, startAll } = require('./servers');
const { Table } = require('./table');

const SMALL = 100;
const BATCH = 2000;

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
      'ZADD $ -1 new; ZPOPMIN $', 'ZADD $ -1 new; ZREMRANGEBYRANK $ 0 -$over',
      'ZADD $ -1 new; ZREMRANGEBYSCORE $ -1 -1', 'ZRANDMEMBER $', 'ZINTER 2 $ few'],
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

/** The steps of a type that --match selects. */
const stepsOf = (type, { match }) => [TYPES[type].whole, ...TYPES[type].steps, ...TYPES[type].skipping ?? []]
  .filter(step => new RegExp(match).test(`${type} ${step}`));

async function inBatches({ redis }, command, key, to) {
  for (let first = 0; first < to; first += BATCH) {
    await redis.call(...command(key, Array.from({ length: Math.min(BATCH, to - first) }, (_, i) => first + i)));
  }
}

/** The CPU time of the server for one step, in microseconds. */
async function cost({ redis, pids }, seconds, step, { key, first, size }) {
  const half = Math.floor(size / 2);
  const values = { '': key, first, last: first + size - 1, mid: first + half, half, over: size + 1 };
  const before = cpuMicros(pids);
  let count = 0;
  for (const end = nowSeconds() + seconds; nowSeconds() < end; count++) {
    for (const command of step.split('; ')) {
      values.reply = await redis.call(...command.replace(/\$(\w*)/g, (_, name) => values[name]).split(' '));
    }
  }
  return (cpuMicros(pids) - before) / count;
}

async function once({ name, redis, pids }, table, ...words) {
  const [before, begin] = [cpuMicros(pids), nowSeconds()];
  const reply = await redis.call(...words).catch(String);
  table.add({ server: name, command: words.join(' '), reply },
    { s: nowSeconds() - begin, 'CPU s': (cpuMicros(pids) - before) / 1e6 });
}

async function measure(server, type, options, costs, removals) {
  const { add, remove, whole, skipping = [] } = TYPES[type];
  const { elements, seconds } = options;
  const collections = [['warm', 0, SMALL], ['small', 0, SMALL], ['large', 0, elements], ['used', elements, SMALL]]
    .map(([name, first, size]) => ({ key: `${type}:${name}`, first, size }));
  console.error(`${server.name}: ${type}`);
  for (const { key, first, size } of collections) {
    await inBatches(server, add, key, first + size);
    await inBatches(server, remove, key, first);
  }
  await awaitCalm(server.pids);
  for (const step of stepsOf(type, options)) {
    const micros = [];
    for (const collection of collections) {
      micros.push(step === whole && collection.size > SMALL ? NaN : await cost(server, seconds, step, collection));
    }
    const [, small, large, used] = micros;
    const command = step.replaceAll(/\$(\w*)/g, (_, name) => name === '' ? 'key' : name.toUpperCase());
    costs.add({ server: server.name, type, command }, {
      'small: CPU µs': small, 'large: CPU µs': large, 'large / small': large / small, 'used: CPU µs': used,
      'used / small': used / small,
      'µs for each skipped element': skipping.includes(step) ? (large - small) / (elements / 2) : NaN,
    });
  }
  await once(server, removals, 'RENAME', `${type}:large`, `${type}:renamed`);
  await once(server, removals, ...type === 'list' ? ['LTRIM', 'list:renamed', -10, -1] : ['DEL', `${type}:renamed`]);
}

async function run(options) {
  const types = Object.keys(TYPES).filter(type => stepsOf(type, options).length > 0);
  if (types.length === 0) {
    throw new Failure(`--match = ${options.match} is not allowed; allowed: a regular expression that matches a row, `
      + 'such as "hash HGET" or "list LLEN"', 2);
  }
  const Redis = require(findClients().ioredis);
  const [costs, removals, memory] = [new Table(), new Table(), new Table()];
  for (const server of await startAll(options, { torc: PATIENT })) {
    server.redis = new Redis(server.ports[0], '127.0.0.1');
    await server.redis.sadd('few', 'e1', 'e2', 'e3');
    for (const type of types) {
      await measure(server, type, options, costs, removals);
    }
    memory.add({ server: server.name }, { 'most memory of a process MiB': memoryMib(server.pids, 'VmHWM') });
  }
  [costs, removals, memory].forEach(table => table.print());
}

module.exports = {
  'large-collection': {
    about: 'commands on 100 elements, on many, and on 100 after many came and went',
    run,
    options: { servers: ['torc3'], elements: 1_000_000, match: '', seconds: 1, former: '', 'redis-args': '' },
  },
};
