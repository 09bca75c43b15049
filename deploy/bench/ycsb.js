// The workloads A, B and C of YCSB (Cooper et al., 2010): reads and updates of whole values, with a Zipfian choice.
'use strict';
const crypto = require('node:crypto');
const { startCassandra } = require('./cassandra');
const { fill, findClients, key, settle, withCpu } = require('./load');
const { nowSeconds } = require('./processes');
const { PATIENT, SERVERS, startAll } = require('./servers');
const { Table } = require('./table');

/** The part of the requests that read. */
const READS = { a: 0.5, b: 0.95, c: 1 };
const SKEW = 0.99;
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

/** Each server that runs on Java warms up for the same least number of rounds and seconds. */
async function run(options) {
  const Redis = require(findClients().ioredis);
  const servers = await startAll({ ...options, servers: options.servers.filter(name => name !== 'cassandra') }, {
    torc: [...PATIENT, '--set', `engine.block-cache=${options.cache / 2}MiB`,
      '--set', `engine.hot-records=${options.cache / 2}MiB`],
    kvrocks: ['--rocksdb.block_cache_size', options.cache],
  });
  const draw = zipfian(options.keys);
  const text = crypto.randomBytes(options.bytes + 65_536).toString('base64');
  const table = new Table();
  const value = number => text.slice(number % 65_536, number % 65_536 + options.bytes);
  // Cassandra starts last, because it uses the cores while it is idle.
  for (const started of [...servers, ...options.servers.includes('cassandra') ? [undefined] : []]) {
    const server = started ?? await startCassandra(options);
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
    const measure = test => withCpu(server, () => options.requests, async () => {
      const begin = nowSeconds();
      await inTurn(options.requests, (client, number) => Math.random() < READS[test]
        ? client.getBuffer(key('key', draw()))
        : client.set(key('key', draw()), value(number)));
      return { 'ops/s': options.requests / (nowSeconds() - begin) };
    });
    const warmUntil = /^(torc|former|cassandra)/.test(server.name) ? nowSeconds() + options.seconds : 0;
    for (let i = 0; warmUntil > 0 && (i < options.warmUps || nowSeconds() < warmUntil); i++) {
      await measure(i % 2 === 0 ? 'a' : 'b');
    }
    for (const test of options.tests) {
      await (server.client || settle(server));
      table.add({ test, server: server.name }, await measure(test));
    }
    clients.forEach(client => client.disconnect());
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
