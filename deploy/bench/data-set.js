// Keys of all types whose contents follow from their names. So a benchmark can verify them without a second copy.
'use strict';
const { createHash, randomInt } = require('node:crypto');
const fs = require('node:fs');
const { Readable } = require('node:stream');
const { call, encode, key } = require('./load');
const { Failure, background, nowSeconds, output, sum, until, work } = require('./processes');
const { TORC, ask } = require('./servers');

const SAMPLE_KEYS = 300;
const RECORDS_IN_A_WRITE = 1000;
const EXPIRY_SECONDS = 4_000_000_000;
/** A prime, so that the values begin at different places of the text. */
const PLACES = 1_000_003;
const TEXT = createHash('shake256', { outputLength: 2 * PLACES }).digest().map(byte => 33 + byte % 94)
  .toString('latin1');

function text(number, bytes) {
  const from = number * 7919 % PLACES;
  return TEXT.slice(from, from + bytes);
}

const times = (count, make) => Array(count).fill().map((_, i) => make(i));
const flat = lists => [].concat(...lists);
const string = bytes => ({
  bytes,
  write: (name, [value]) => [['SET', name, value]],
  read: name => [['GET', name]],
  reply: values => values,
});

/** `reply` has the words of the replies to `read`. */
const TYPES = {
  strings: string(100),
  '4kb': string(4000),
  expiring: {
    bytes: 100,
    write: (name, [value]) => [['SET', name, value, 'EXAT', EXPIRY_SECONDS]],
    read: name => [['GET', name], ['EXPIRETIME', name]],
    reply: values => [values, EXPIRY_SECONDS],
  },
  hashes: {
    bytes: 20,
    write: (name, values) => [['HSET', name].concat(...values.map((value, i) => [`field${i}`, value]))],
    read: (name, values) => [['HMGET', name, ...values.map((_, i) => `field${i}`)], ['HLEN', name]],
    reply: values => [values, values.length],
  },
  'sorted-sets': {
    bytes: 20,
    write: (name, values) => [['ZADD', name].concat(...values.map((value, i) => [i, value]))],
    read: name => [['ZRANGE', name, 0, -1, 'WITHSCORES'], ['ZCARD', name]],
    reply: values => [values.map((value, i) => [value, i]), values.length],
  },
  lists: {
    bytes: 20,
    write: (name, values) => [['RPUSH', name, ...values]],
    read: name => [['LRANGE', name, 0, -1], ['LLEN', name]],
    reply: values => [values, values.length],
  },
  streams: {
    bytes: 20,
    write: (name, values) => values.map((value, i) => ['XADD', name, `1-${i}`, 'field', value]),
    read: name => [['XRANGE', name, '-', '+'], ['XLEN', name]],
    reply: values => [values.map((value, i) => [`1-${i}`, 'field', value]), values.length],
  },
  /** The keys of a steady load. It overwrites them, so only their length is known. */
  key: { ...string(100), read: name => [['STRLEN', name]], reply: ([value]) => [value.length] },
};

/** A record is a string, or an element of a collection. */
class DataSet {
  #parts;

  /** `shape` has for each type its keys and the elements of each. The data has `percent` of these keys. */
  constructor(shape, percent) {
    this.#parts = Object.entries(shape).map(([name, [keys, elements = 1]]) => ({
      ...TYPES[name], name, elements, keys: Math.ceil(keys * percent / 100),
      entry: number => [key(name, number), times(elements, i => text(number * elements + i, TYPES[name].bytes))],
    }));
    this.keys = sum(this.#parts.map(part => part.keys));
    this.records = sum(this.#parts.map(part => part.keys * part.elements));
  }

  keysOf(type) {
    return this.#parts.find(part => part.name === type).keys;
  }

  * #commands() {
    for (const { keys, elements, entry, write } of this.#parts) {
      const step = Math.ceil(RECORDS_IN_A_WRITE / elements);
      for (let from = 0; from < keys; from += step) {
        yield flat(times(Math.min(step, keys - from), i => write(...entry(from + i)))).map(encode).join('');
      }
    }
  }

  /** Lets a Redis on this free port write the RDB file. */
  async save(port) {
    fs.rmSync(work('dump.rdb'), { force: true });
    const redis = background('source', ['redis-server', '--bind', '127.0.0.1', '--port', port, '--dir', work(),
      '--save', '', '--rdbcompression', 'no']);
    try {
      await until('Redis answers', async () => await ask(port, 'PING') === 'PONG', { everySeconds: 0.02 });
      await output(['redis-cli', '-p', port, '--pipe'],
        { started: child => Readable.from(this.#commands()).pipe(child.stdin) });
      await ask(port, 'SAVE');
    } finally {
      Object.assign(redis, { mayEnd: true }).kill('SIGKILL');
      await redis.ended;
    }
  }

  /** Imports that file, and returns the seconds. */
  async importInto({ script = TORC, ports: [port] }) {
    const begin = nowSeconds();
    await output([script, 'import', work('dump.rdb'), '--port', port,
      '--state', `${fs.mkdtempSync(work('import'))}/state`]);
    return nowSeconds() - begin;
  }

  /** Fails unless random keys are whole in reads at the level ONE. */
  async verify(port) {
    for (const { keys, entry, read, reply } of this.#parts) {
      const sample = times(Math.ceil(SAMPLE_KEYS / this.#parts.length), () => entry(randomInt(keys)));
      const [, ...replies] = await call(port, ['KV.LEVEL', 'READ', 'ONE'], ...flat(sample.map(it => read(...it))));
      for (const [name, values] of sample) {
        const [found, expected] = [replies.splice(0, read(name, values).length), reply(values)].map(String);
        if (found !== expected) {
          throw new Failure(`${name} on port ${port} is ${found.slice(0, 200)}; expected: ${expected.slice(0, 200)}`);
        }
      }
    }
  }
}

module.exports = { DataSet };
