// What a stream with MAXLEN ~ 10000 costs as ever more entries pass through it.
'use strict';
const fs = require('node:fs');
const path = require('node:path');
const { findClients } = require('./load');
const { cpuMicros, nowSeconds, sum, work } = require('./processes');
const { PATIENT, startAll } = require('./servers');
const { Table } = require('./table');

const PIPELINE = 100;

/** RocksDB removes files meanwhile. */
function diskBytes(file) {
  const found = fs.statSync(file, { throwIfNoEntry: false });
  return found?.isDirectory()
    ? sum(fs.readdirSync(file).map(name => diskBytes(path.join(file, name))))
    : found?.size ?? 0;
}

/** Returns the number of errors. */
async function add(clients, entries, bytes) {
  let left = entries;
  let errors = 0;
  await Promise.all(clients.map(async redis => {
    while (left > 0) {
      left -= PIPELINE;
      const value = Buffer.from(Array.from({ length: bytes }, () => 256 * Math.random()));
      const command = ['xadd', 'capped', 'MAXLEN', '~', 10_000, '*', 'value', value];
      const replies = await redis.pipeline(Array(PIPELINE).fill(command)).exec();
      errors += replies.filter(([error]) => error).length;
    }
  }));
  return errors;
}

async function run(options) {
  const Redis = require(findClients().ioredis);
  const table = new Table();
  const entries = Math.ceil(options.requests / options.rounds / PIPELINE) * PIPELINE;
  const servers = await startAll(options, { torc: PATIENT, redis: () => ['--appendfsync', 'always'] });
  for (const { name, ports, pids } of servers) {
    const clients = Array.from({ length: options.connections },
      (_, i) => new Redis(ports[i % ports.length], '127.0.0.1'));
    for (let round = 1; round <= options.rounds; round++) {
      const [before, begin] = [cpuMicros(pids), nowSeconds()];
      const errors = await add(clients, entries, options.bytes);
      console.error(`${name}: ${round * entries} entries`);
      table.add({ server: name, entries: (round * entries).toLocaleString('en-US') }, {
        'ops/s': entries / (nowSeconds() - begin), 'CPU µs': (cpuMicros(pids) - before) / entries,
        'disk MiB': diskBytes(work(name)) / 2 ** 20, errors,
      });
    }
  }
  table.print();
}

module.exports = {
  'capped-stream': {
    about: 'XADD with MAXLEN ~ 10000, and the size of the data directories, as entries pass through one stream',
    run,
    options: {
      servers: ['redis', 'torc3'], requests: 10_000_000, rounds: 10, connections: 6, bytes: 100, 'redis-args': '',
    },
  },
};
