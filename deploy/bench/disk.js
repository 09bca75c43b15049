// The bytes that a node writes and keeps for large values.
'use strict';
const crypto = require('node:crypto');
const fs = require('node:fs');
const { connect, key } = require('./load');
const { sum, until, work } = require('./processes');
const { PATIENT, metric, printHeading, start } = require('./servers');
const { Table } = require('./table');

const MIB = 2 ** 20;
const total = async (server, name) => sum(await Promise.all(server.ports.map(port => metric(port, name))));

const writtenBytes = pid => Number(fs.readFileSync(`/proc/${pid}/io`, 'latin1').match(/^write_bytes: (\d+)/m)[1]);

/** Each key is written four times on average. The count ends when the node has stopped writing. */
async function largeValues(options) {
  await printHeading(options);
  const table = new Table();
  for (const bytes of options.sizes) {
    const server = await start('torc1', options, { torc: PATIENT });
    const [pid] = server.pids;
    const writes = Math.ceil(options.mib * MIB / bytes);
    const text = crypto.randomBytes(bytes + MIB).toString('base64');
    const send = await connect(server.ports[0]);
    const before = writtenBytes(pid);
    for (let i = 0; i < writes; i++) {
      const from = crypto.randomInt(MIB);
      const command = ['SET', key('key', crypto.randomInt(Math.ceil(writes / 4))), text.slice(from, from + bytes)];
      await until('the node takes the value', async () => (await send([command])).length === 0);
    }
    let last = 0;
    await until('the node is idle', () => -last + (last = writtenBytes(pid)) < MIB, { everySeconds: 2 });
    table.add({ bytes }, {
      'bytes written for each': (last - before) / (writes * bytes),
      'disk for each live byte': await total(server, 'torc_disk_used_bytes') / (await total(server, 'torc_keys') * bytes),
    });
    send.close();
    await server.down();
    fs.rmSync(work(server.name), { recursive: true });
  }
  table.print();
}

module.exports = {
  'large-values': {
    about: 'the bytes that one node writes to its disk for each byte of a large value',
    run: largeValues,
    options: { sizes: [16_384, 100_000, 1_000_000, 10_000_000], mib: 2000 },
  },
};
