// Commands on JSON documents, beside SET and GET of the same text.
'use strict';
const { once } = require('node:events');
const net = require('node:net');
const { withCpu } = require('./load');
const { Failure, nowSeconds, sum } = require('./processes');
const { PATIENT, startAll } = require('./servers');
const { Table } = require('./table');

/** The connections of a run have about so many bytes of documents together. */
const BYTES_AT_ONCE = 1_000_000;

const COMMANDS = {
  SET: (key, text) => ['SET', `string:${key}`, text],
  'JSON.SET': (key, text) => ['JSON.SET', key, '$', text],
  GET: key => ['GET', `string:${key}`],
  'JSON.GET': key => ['JSON.GET', key],
  filter: key => ['JSON.GET', key, '$.items[?(@.id==3)].name'],
  'JSON.NUMINCRBY': key => ['JSON.NUMINCRBY', key, '$.version', '1'],
};

/** An order with items of about 100 bytes. The member that changes is the last one. */
function documentOf(bytes) {
  const items = [];
  for (let size = 25; size < bytes - 50; size += JSON.stringify(items.at(-1)).length + 1) {
    const id = items.length;
    items.push({ id, name: `article number ${id}`, price: id % 500 + 0.25, tags: ['red', 'large'], available: true });
  }
  return JSON.stringify({ items, version: 0 });
}

const encode = words => Buffer.from(`*${words.length}\r\n${words.map(it => `$${it.length}\r\n${it}\r\n`).join('')}`);

/** Sends one command after the other, at least once. Each reply is one line, or one string. */
async function repeat(port, words, endSeconds) {
  const socket = net.connect({ port, host: '127.0.0.1', noDelay: true });
  const chunks = socket[Symbol.asyncIterator]();
  const command = encode(words);
  await once(socket, 'connect');
  let operations = 0;
  do {
    socket.write(command);
    const { value: first } = await chunks.next();
    const line = first?.toString('latin1', 0, first.indexOf('\r')) ?? '-the connection has ended';
    if (!/^(\+|\$\d)/.test(line)) {
      throw new Failure(`${words[0]} has answered ${line}`);
    }
    let left = line[0] === '$' ? line.length + Number(line.slice(1)) + 4 - first.length : 0;
    while (left > 0) {
      left -= (await chunks.next()).value.length;
    }
    operations++;
  } while (nowSeconds() < endSeconds);
  socket.destroy();
  return operations;
}

/** Each connection has its own key. */
async function run(port, test, text, options, seconds) {
  const connections = Math.min(options.connections, Math.ceil(BYTES_AT_ONCE / text.length));
  const begin = nowSeconds();
  const operations = sum(await Promise.all(Array.from({ length: connections },
    (_, i) => repeat(port, COMMANDS[test](`${text.length}:${i}`, text), begin + seconds))));
  return { operations, 'mean µs': 1e6 * connections * (nowSeconds() - begin) / operations };
}

async function json(options) {
  const table = new Table();
  for (const server of await startAll(options, { torc: PATIENT })) {
    for (const size of options.sizes) {
      const text = documentOf(size);
      for (const test of ['SET', 'JSON.SET']) {
        await run(server.ports[0], test, text, options, 0);
      }
      const warmUps = size === options.sizes[0] ? options.warmUps : Math.min(1, options.warmUps);
      for (let round = 1 - warmUps; round <= options.rounds; round++) {
        for (const test of options.tests) {
          const { operations: _, ...figures } = await withCpu(server, each => each.operations,
            () => run(server.ports[0], test, text, options, options.seconds));
          (round > 0 ? table : new Table()).add({ server: server.name, size, test }, figures);
        }
      }
    }
  }
  table.compare('CPU µs', 'a string', ({ test }) => ({ test: /SET|INCR/.test(test) ? 'SET' : 'GET' }));
  table.print();
}

module.exports = {
  json: {
    about: 'commands on JSON documents from 1 kB to 10 MB, beside SET and GET',
    tests: Object.keys(COMMANDS),
    options: { servers: ['torc3', 'kvrocks'], tests: Object.keys(COMMANDS), sizes: [1000, 100_000, 10_000_000],
      connections: 50, rounds: 3, 'warm-ups': 8, seconds: 0.5 },
    run: json,
  },
};
