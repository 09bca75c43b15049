// The workloads A, B and C of YCSB (Cooper et al., 2010): reads and updates of whole values, with a Zipfian choice.
'use strict';
const crypto = require('node:crypto');
const { startCassandra } = require('./cassandra');
const { fill, findClients, key, settle, withCpu } = require('./load');
const { nowSeconds, sum } = require('./processes');
const { PATIENT, SERVERS, startAll } = require('./servers');
const { Table } = require('./table');

/** The part of the requests that read. */
const READS = { a: 0.5, b: 0.95, c: 1 };
const SKEW = 0.99;
const TURNS = 5;
const CPU = 'CPU µs';

/** Returns a function that draws the number of a key. The slots spread the popular keys over the disk. */
function zipfian(keys) {
  let all = 0;
  const upTo = Float64Array.from({ length: keys }, (_, rank) => all += (rank + 1) ** -SKEW);
  return () => {
    const drawn = Math.random() * all;
    let [low, high] = [0, keys - 1];
    while (low < high) {
      const middle = (low + high) >>> 1;
      [low, high] = upTo[middle] < drawn ? [middle + 1, high] : [low, middle];
    }
    return low;
  };
}

/** Loads the keys. Each server that runs on Java warms up for the same least number of rounds and seconds. */
async function prepare(server, options) {
  const Redis = require(findClients().ioredis);
  const draw = zipfian(options.keys);
  const text = crypto.randomBytes(options.bytes + 65_536).toString('base64');
  const value = number => text.slice(number % 65_536, number % 65_536 + options.bytes);
  const clients = await Promise.all(Array.from({ length: options.connections }, (_, i) => server.client?.(i)
    ?? new Redis(server.ports[i % server.ports.length], '127.0.0.1', { enableReadyCheck: false })));
  const inTurn = (count, request) => Promise.all(clients.map(async client => {
    while (count-- > 0) {
      await request(client, count);
    }
  }));
  await (server.client
    ? inTurn(options.keys, (client, number) => client.set(key('key', number), value(number)))
    : fill(server, options.keys, options.bytes));
  const measure = (test, requests) => withCpu(server, () => requests, async () => {
    const begin = nowSeconds();
    await inTurn(requests, (client, number) => Math.random() < READS[test]
      ? client.getBuffer(key('key', draw()))
      : client.set(key('key', draw()), value(number)));
    return { seconds: nowSeconds() - begin };
  });
  const warmUntil = /^(torc|former|cassandra)/.test(server.name) ? nowSeconds() + options.seconds : 0;
  for (let i = 0; warmUntil > 0 && (i < options.warmUps || nowSeconds() < warmUntil); i++) {
    await measure(i % 2 === 0 ? 'a' : 'b', options.requests);
  }
  return { server, measure, close: () => clients.forEach(client => client.disconnect()) };
}

/** The servers take short turns, because the speed of a shared machine changes within minutes. */
async function compare(servers, options, table) {
  const all = [];
  for (const server of servers) {
    all.push(await prepare(server, options));
  }
  for (const test of options.tests) {
    await Promise.all(servers.map(server => server.client || settle(server)));
    const turns = all.map(() => []);
    for (let turn = 0; turn < TURNS; turn++) {
      for (const [i, { measure }] of all.entries()) {
        turns[i].push(await measure(test, Math.ceil(options.requests / TURNS)));
      }
    }
    all.forEach(({ server }, i) => table.add({ test, server: server.name }, {
      'ops/s': options.requests / sum(turns[i].map(it => it.seconds)), [CPU]: sum(turns[i].map(it => it[CPU])) / TURNS,
    }));
  }
  all.forEach(({ close }) => close());
}

async function run(options) {
  const servers = await startAll({ ...options, servers: options.servers.filter(name => name !== 'cassandra') }, {
    torc: [...PATIENT, '--set', `engine.block-cache=${options.cache / 2}MiB`,
      '--set', `engine.hot-records=${options.cache / 2}MiB`],
    kvrocks: ['--rocksdb.block_cache_size', options.cache],
  });
  const table = new Table();
  await compare(servers, options, table);
  // Cassandra starts last, because it uses the cores while it is idle.
  if (options.servers.includes('cassandra')) {
    await compare([await startCassandra(options)], options, table);
  }
  ['redis', 'kvrocks', 'cassandra'].forEach(server => table.compare(CPU, server, () => ({ server })));
  table.print();
}

module.exports = {
  ycsb: {
    about: 'the workloads A, B and C of YCSB with more data than cache, beside Redis, Kvrocks and Cassandra',
    run,
    servers: [...SERVERS, 'cassandra'],
    tests: Object.keys(READS),
    options: {
      servers: ['redis', 'kvrocks', 'torc1', 'torc3'], tests: Object.keys(READS), keys: 500_000, bytes: 1000, cache: 64,
      requests: 150_000, 'warm-ups': 2, seconds: 90, connections: 50, former: '', 'redis-args': '',
    },
  },
};
