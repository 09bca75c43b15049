// What a second backup uploads after some keys have changed.
'use strict';
const { randomBytes } = require('node:crypto');
const fs = require('node:fs');
const { fill, key, load, settle } = require('./load');
const { nowSeconds, output, sum, work } = require('./processes');
const { PATIENT, TORC, startAll } = require('./servers');
const { Table } = require('./table');

const ONE_IN = 100;

async function run(options) {
  const table = new Table();
  for (const server of await startAll(options, { torc: PATIENT })) {
    const target = fs.mkdtempSync(work('target'));
    await fill(server, options.keys, options.bytes);
    await settle(server);
    for (let round = 1; round <= options.rounds; round++) {
      const begin = nowSeconds();
      const text = await output([TORC, 'backup', `b${round}`, '--to', target, '--port', server.ports[0]]);
      const [all, uploaded] = [/([\d,]+) bytes/g, /([\d,]+) uploaded/g]
        .map(figure => sum([...text.matchAll(figure)].map(found => found[1].replaceAll(',', '') / 1e6)));
      table.add({ server: server.name, backup: round },
        { s: nowSeconds() - begin, MB: all, 'uploaded MB': uploaded, '%': 100 * uploaded / all });
      await load(server, Math.ceil(options.keys / ONE_IN), i =>
        ['SET', key('key', i * ONE_IN + round), randomBytes(options.bytes).toString('base64').slice(0, options.bytes)]);
    }
  }
  table.print();
}

module.exports = {
  backup: {
    about: 'what backups upload, if one key in 100 changes between them',
    servers: ['torc1', 'torc3'],
    options: { servers: ['torc1'], keys: 5_000_000, bytes: 100, rounds: 8 },
    run,
  },
};
