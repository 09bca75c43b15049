// Commands on a part of a string, beside the same commands on a short one.
'use strict';
const { once } = require('node:events');
const net = require('node:net');
const { withCpu } = require('./load');
const { nowSeconds } = require('./processes');
const { ask, startAll } = require('./servers');
const { Table } = require('./table');

const SHORT = 1000;
const random = limit => Math.floor(Math.random() * limit);

/** The words behind the key, for a string of this size. */
const COMMANDS = {
  SETBIT: size => [random(8 * size), random(2)],
  GETBIT: size => [random(8 * size)],
  BITFIELD: size => ['INCRBY', 'u8', `#${random(size)}`, 1],
  SETRANGE: size => [random(size - 8), 'abcdefgh'],
  GETRANGE: size => (from => [from, from + 7])(random(size - 8)),
  APPEND: () => ['x'],
  STRLEN: () => [],
  TTL: () => [],
  EXPIRE: () => [86_400],
};

/** One connection sends a pipeline after the other. The reply to PING marks the end of each. */
async function run(port, line, pipeline, seconds) {
  const socket = net.connect({ port, host: '127.0.0.1', noDelay: true }).setEncoding('latin1');
  const chunks = socket[Symbol.asyncIterator]();
  await once(socket, 'connect');
  const begin = nowSeconds();
  let operations = 0;
  let errors = 0;
  for (; nowSeconds() < begin + seconds; operations += pipeline) {
    socket.write(`${Array.from({ length: pipeline }, line).join('')}PING\r\n`);
    let replies = '';
    while (!replies.endsWith('+PONG\r\n')) {
      replies += (await chunks.next()).value ?? '-CLOSED\r\n+PONG\r\n';
    }
    errors += replies.match(/^-[A-Z]{3}/gm)?.length ?? 0;
  }
  socket.destroy();
  return { operations, 'mean µs': 1e6 * (nowSeconds() - begin) / operations, errors };
}

/** APPEND lets a string grow, so the short one is set anew for each run. */
async function largeStrings(options) {
  const table = new Table();
  for (const server of await startAll(options)) {
    const [port] = server.ports;
    for (const size of options.sizes) {
      // Zeros would not be stored. The last change gives the string its segments.
      await ask(port, 'SETRANGE', size, size - 1, 'x');
      await ask(port, 'BITOP', 'NOT', size, size);
      await ask(port, 'SETRANGE', size, size - 1, 'x');
    }
    for (let round = 1 - options.warmUps; round <= options.rounds; round++) {
      for (const test of options.tests) {
        for (const pipeline of options.pipelines) {
          await ask(port, 'SET', SHORT, 'x'.repeat(SHORT));
          for (const size of [SHORT, ...options.sizes]) {
            const line = () => `${[test, size, ...COMMANDS[test](size)].join(' ')}\r\n`;
            const { operations: _, ...figures } = await withCpu(server, each => each.operations,
              () => run(port, line, pipeline, options.seconds));
            (round > 0 ? table : new Table()).add({ server: server.name, test, pipeline, size }, figures);
          }
        }
      }
    }
  }
  ['mean µs', 'CPU µs'].forEach(column => table.compare(column, '1 kB', () => ({ size: SHORT })));
  table.print();
}

module.exports = {
  'large-strings': {
    about: 'SETBIT, GETRANGE and their relatives on 1 kB and on 10 MB',
    tests: Object.keys(COMMANDS),
    options: { servers: ['torc3'], former: '', tests: Object.keys(COMMANDS), sizes: [10_000_000], pipelines: [1, 16],
      rounds: 3, 'warm-ups': 3, seconds: 0.5 },
    run: largeStrings,
  },
};
