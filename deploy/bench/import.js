// How fast keys go into new nodes, and out again.
'use strict';
const crypto = require('node:crypto');
const fs = require('node:fs');
const path = require('node:path');
const { Failure, nowSeconds, output, work } = require('./processes');
const { PATIENT, TORC, ask, printHeading, start } = require('./servers');
const { Table } = require('./table');

function writeCommands(file, { keys, bytes }) {
  const bulk = text => `$${text.length}\r\n${text}\r\n`;
  const value = () => crypto.randomBytes(bytes).toString('base64').slice(0, bytes);
  for (let from = 0; from < keys; from += 1000) {
    fs.appendFileSync(file, Array.from({ length: Math.min(1000, keys - from) },
      (_, i) => `*3\r\n${bulk('SET')}${bulk(`key:${from + i}`)}${bulk(value())}`).join(''));
  }
}

async function run(options) {
  await printHeading(options);
  const commands = work('commands');
  writeCommands(commands, options);
  const pipe = port => output(['bash', '-c', 'exec redis-cli -p "$0" --pipe <"$1"', port, commands]);
  const redis = await start('redis', options, { redis: () => ['--appendonly', 'no'] });
  await pipe(redis.ports[0]);
  await ask(redis.ports[0], 'SAVE');
  const snapshot = path.join(work('redis'), 'dump.rdb');
  const table = new Table();
  const measure = async (program, step) => {
    const begin = nowSeconds();
    await step();
    table.add({ program }, { 'keys/s': options.keys / (nowSeconds() - begin) });
  };
  const loads = {
    'redis-cli --pipe': pipe,
    'torc import': port => output([TORC, 'import', snapshot, '--port', port, '--state', work('state')]),
  };
  for (let round = 1; round <= options.rounds; round++) {
    for (const [program, load] of Object.entries(loads)) {
      const cluster = await start('torc3', options, { torc: PATIENT });
      const [port] = cluster.ports;
      await measure(program, () => load(port));
      if (Number(await ask(port, 'DBSIZE')) !== options.keys) {
        throw new Failure(`${program} has not written ${options.keys} keys`);
      }
      if (load !== pipe && round === options.rounds) {
        await measure('torc export', () => output([TORC, 'export', work('export.rdb'), '--port', port]));
      }
      await cluster.down();
      fs.rmSync(work('torc3'), { recursive: true });
    }
  }
  table.print();
}

module.exports = {
  import: {
    about: 'torc import of an RDB file beside redis-cli --pipe, each into three new nodes, and torc export',
    run,
    options: { keys: 1_000_000, bytes: 100, rounds: 3 },
  },
};
