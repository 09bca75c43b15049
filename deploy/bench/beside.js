// What other clients notice of one command on a large collection: those of other keys, and those that write its key.
'use strict';
const { findClients } = require('./load');
const { nowSeconds, sleep } = require('./processes');
const { startAll } = require('./servers');
const { Table } = require('./table');

const BATCH = 1000;
const OTHER_KEYS = 50;
const OTHER_PAUSE_SECONDS = 0.005;
const WRITER_PAUSE_SECONDS = 0.1;
const CALM_SECONDS = 2;

/** The command that adds some numbered elements. */
const ADD = {
  list: numbers => ['RPUSH', 'list', ...numbers.map(number => `e${number}`)],
  set: numbers => ['SADD', 'set', ...numbers.map(number => `e${number}`)],
  zset: numbers => ['ZADD', 'zset', ...numbers.flatMap(number => [number, `e${number}`])],
  hash: numbers => ['HSET', 'hash', ...numbers.flatMap(number => [`e${number}`, number])],
};

/** The key of each test, and its command. Those that shrink a key come last. */
const TESTS = {
  LPOS: ['list', 'LPOS list absent'],
  LREM: ['list', 'LREM list 0 e7'],
  LRANGE: ['list', 'LRANGE list 0 -1'],
  SORT: ['list', 'SORT list ALPHA LIMIT 0 10'],
  COPY: ['list', 'COPY list to'],
  SMEMBERS: ['set', 'SMEMBERS set'],
  SINTERCARD: ['set', 'SINTERCARD 2 set set'],
  SUNIONSTORE: ['set', 'SUNIONSTORE to set'],
  HGETALL: ['hash', 'HGETALL hash'],
  ZINTERSTORE: ['zset', 'ZINTERSTORE zset 1 zset WEIGHTS 0.5'],
  ZREMRANGEBYRANK: ['zset', 'ZREMRANGEBYRANK zset 0 $half'],
  LTRIM: ['list', 'LTRIM list -10 -1'],
  RENAME: ['hash', 'RENAME hash to'],
  DEL: ['set', 'DEL set'],
};

/** Repeats a command until the result is called. That returns the longest wait in seconds, and the errors. */
function repeat(redis, words, pauseSeconds) {
  const seen = { longest: 0, errors: 0, isOver: false };
  const ended = (async () => {
    for (let count = 0; !seen.isOver; count++) {
      const begin = nowSeconds();
      await redis.call(...words(count)).catch(() => seen.errors++);
      seen.longest = Math.max(seen.longest, nowSeconds() - begin);
      await sleep(pauseSeconds);
    }
  })();
  return () => (seen.isOver = true) && ended.then(() => seen);
}

/** Returns the first line of the reply. Parsing a large one would delay the other clients of this process. */
function firstLine(port, line) {
  return new Promise((resolve, reject) => {
    const socket = require('net').connect(port, '127.0.0.1', () => socket.write(`${line}\r\nPING\r\n`));
    let [first, tail] = [undefined, ''];
    socket.on('error', reject).on('data', data => {
      first ??= data.toString('latin1', 0, 100).split('\r\n')[0];
      tail = tail.slice(-7) + data.toString('latin1', Math.max(0, data.length - 7));
      if (tail.endsWith('+PONG\r\n')) {
        socket.destroy();
        resolve(first);
      }
    });
  });
}

async function measure({ name, ports }, { elements, tests }, table) {
  const Redis = require(findClients().ioredis);
  const [other, writer] = [ports[0], ports.at(-1)].map(port => new Redis(port, '127.0.0.1'));
  const others = () => repeat(other, count => ['INCR', `other:${count % OTHER_KEYS}`], OTHER_PAUSE_SECONDS);
  const filled = new Set();
  let next = elements;
  for (const test of ['none', ...tests]) {
    const [key, line] = TESTS[test] ?? [];
    for (let first = 0; key && !filled.has(key) && first < elements; first += BATCH) {
      await writer.call(...ADD[key](Array.from({ length: Math.min(BATCH, elements - first) }, (_, i) => first + i)));
    }
    filled.add(key);
    await writer.del('to');
    const endWarmUp = others();
    await sleep(CALM_SECONDS);
    await endWarmUp();
    const ends = [others(), repeat(writer, () => ADD[key ?? 'hash']([next++]), WRITER_PAUSE_SECONDS)];
    const begin = nowSeconds();
    const reply = await (line ? firstLine(ports[0], line.replace('$half', elements >> 1)) : sleep(CALM_SECONDS));
    const seconds = nowSeconds() - begin;
    const [ofOthers, ofWriter] = await Promise.all(ends.map(end => end()));
    table.add({ server: name, command: test, reply: reply ?? '' }, {
      s: seconds, 'other keys: longest wait ms': 1000 * ofOthers.longest, 'other keys: errors': ofOthers.errors,
      'writer: longest wait s': ofWriter.longest, 'writer: errors': ofWriter.errors,
    });
  }
}

async function run(options) {
  const table = new Table();
  for (const server of await startAll(options, {})) {
    await measure(server, options, table);
  }
  table.print();
}

module.exports = {
  beside: {
    about: 'the longest wait of other keys, and the errors of a writer of the same key, beside one long command',
    run,
    tests: Object.keys(TESTS),
    options: { servers: ['torc3'], elements: 1_000_000, tests: Object.keys(TESTS), former: '', 'redis-args': '' },
  },
};
