// What one element costs in a command that passes, removes or stores many. Each test gets a new collection.
'use strict';
const { findClients } = require('./load');
const { Failure, awaitCalm, cpuMicros, nowSeconds } = require('./processes');
const { PATIENT, startAll } = require('./servers');
const { Table, inRounds } = require('./table');

/** The elements of one command that adds or pops. */
const BATCH = 1000;
/** A warm-up and a script take no more elements. */
const MAX_SHORT = 100_000;
const REPLICAS = 3;

/** The names are in no order, as the ids of most jobs. `sorted` is the name at a rank. */
const name = number => `job:${String(number * 2_654_435 % 1_000_000_007).padStart(12, '0')}`;
const sorted = rank => `job:${String(rank).padStart(12, '0')}`;
const inBatches = (size, command) => Array.from({ length: Math.ceil(size / BATCH) }, (_, batch) =>
  command(Array.from({ length: Math.min(BATCH, size - batch * BATCH) }, (_, i) => batch * BATCH + i)));

/** Each function returns the commands that fill a key. */
const FILLS = {
  list: (key, size) => inBatches(size, numbers => ['RPUSH', key, ...numbers.map(name)]),
  set: (key, size) => inBatches(size, numbers => ['SADD', key, ...numbers.map(name)]),
  hash: (key, size) => inBatches(size, numbers => ['HSET', key, ...numbers.flatMap(number => [name(number), number])]),
  zset: (key, size) => inBatches(size, numbers => ['ZADD', key, ...numbers.flatMap(number => [number, name(number)])]),
  names: (key, size) => inBatches(size, numbers => ['ZADD', key, ...numbers.flatMap(number => [0, sorted(number)])]),
};

/** As Sidekiq and Bull move due jobs. */
const MOVE_EACH = `local due = redis.call('ZRANGEBYSCORE', KEYS[1], '-inf', ARGV[1])
for _, job in ipairs(due) do redis.call('ZREM', KEYS[1], job) redis.call('LPUSH', KEYS[2], job) end
return #due`;
/** As Laravel does. */
const MOVE_CHUNKS = `local due = redis.call('ZRANGEBYSCORE', KEYS[1], '-inf', ARGV[1])
redis.call('ZREMRANGEBYRANK', KEYS[1], 0, #due - 1)
for i = 1, #due, 100 do redis.call('RPUSH', KEYS[2], unpack(due, i, math.min(i + 99, #due))) end
return #due`;

const storing = type => ({ commands: FILLS[type], left: size => size });
const passing = (...words) => ({ fill: 'list', commands: key => [[words[0], key, ...words.slice(1)]], left: size => size });
const copying = (fill, command) => ({ fill, commands: key => [command(`${key}:to`, key)], left: size => size });
const popping = (fill, command) =>
  ({ fill, commands: (key, size) => inBatches(size, numbers => [command, key, numbers.length]), left: () => 0 });
const removingHalf = (fill, command) =>
  ({ fill, commands: (key, size) => [command(key, size >> 1)], left: size => size - (size >> 1), share: 0.5 });
/** Some later jobs stay. */
const moving = script => ({
  fill: 'zset', more: 100, most: MAX_SHORT, left: () => 100,
  commands: (key, size) => [['EVAL', script, 2, key, `${key}:to`, size - 1]],
});

/** `left` is the size of the key afterwards, and `share` the part of its elements that the commands concern. */
const TESTS = {
  LPOS: passing('LPOS', 'absent'),
  LREM: passing('LREM', 0, 'absent'),
  LTRIM: { fill: 'list', commands: key => [['LTRIM', key, -10, -1]], left: () => 10 },
  'LTRIM-half': removingHalf('list', (key, half) => ['LTRIM', key, half, -1]),
  ZREMRANGEBYSCORE: removingHalf('zset', (key, half) => ['ZREMRANGEBYSCORE', key, '-inf', `(${half}`]),
  ZREMRANGEBYRANK: removingHalf('zset', (key, half) => ['ZREMRANGEBYRANK', key, -half, -1]),
  ZREMRANGEBYLEX: removingHalf('names', (key, half) => ['ZREMRANGEBYLEX', key, '-', `(${sorted(half)}`]),
  LPOP: popping('list', 'LPOP'),
  ZPOPMIN: popping('zset', 'ZPOPMIN'),
  SPOP: popping('set', 'SPOP'),
  RPUSH: storing('list'),
  SADD: storing('set'),
  ZADD: storing('zset'),
  HSET: storing('hash'),
  SUNIONSTORE: copying('set', (to, from) => ['SUNIONSTORE', to, from]),
  ZUNIONSTORE: copying('zset', (to, from) => ['ZUNIONSTORE', to, 1, from]),
  COPY: copying('list', (to, from) => ['COPY', from, to]),
  'move-each': moving(MOVE_EACH),
  'move-chunks': moving(MOVE_CHUNKS),
};

async function send({ redis }, commands) {
  for (const command of commands) {
    await redis.call(...command);
  }
}

async function sizeOf({ redis }, key) {
  const command = { list: 'LLEN', set: 'SCARD', hash: 'HLEN', zset: 'ZCARD' }[await redis.type(key)];
  return command ? redis.call(command, key) : 0;
}

/** The background work that follows the commands counts too, until the server is calm. */
async function measure(server, test, key, elements) {
  const { fill, commands, left, more = 0, most = Infinity, share = 1 } = TESTS[test];
  const size = Math.min(elements, most);
  await send(server, fill ? FILLS[fill](key, size + more) : []);
  const all = commands(key, size);
  await awaitCalm(server.pids);
  const [before, begin] = [cpuMicros(server.pids), nowSeconds()];
  await send(server, all);
  const [answered, seconds] = [cpuMicros(server.pids), nowSeconds() - begin];
  await awaitCalm(server.pids);
  const each = size * share * Math.min(server.pids.length, REPLICAS);
  const figures = { s: seconds, 'CPU µs': (cpuMicros(server.pids) - before) / each, 'until the reply': (answered - before) / each };
  if (await sizeOf(server, key) !== left(size)) {
    throw new Failure(`${test} has left ${await sizeOf(server, key)} elements in ${server.name}, and not ${left(size)}`);
  }
  return figures;
}

async function run(options) {
  const Redis = require(findClients().ioredis);
  const servers = await startAll(options, { torc: PATIENT });
  servers.forEach(server => server.redis = new Redis(server.ports[0], '127.0.0.1'));
  let keys = 0;
  const table = await inRounds(new Table(), options, async (into, isWarmUp) => {
    for (const test of options.tests) {
      for (const server of servers) {
        const elements = isWarmUp ? Math.min(options.elements, MAX_SHORT) : options.elements;
        into.add({ test, server: server.name }, await measure(server, test, `bulk:${keys++}`, elements));
      }
    }
  });
  table.compare('s', 'former', ({ server }) => ({ server: server.replace('torc', 'former') }))
    .compare('CPU µs', 'Kvrocks', () => ({ server: 'kvrocks' })).print();
}

module.exports = {
  bulk: {
    about: 'the CPU time for each element and replica of commands that pass, remove or store many elements',
    run,
    tests: Object.keys(TESTS),
    options: {
      servers: ['redis', 'kvrocks', 'torc3'], tests: Object.keys(TESTS), elements: 1_000_000, 'warm-ups': 1, rounds: 1,
      former: '', 'redis-args': '',
    },
  },
};
