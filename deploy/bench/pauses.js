// The pauses of the garbage collector on one node with much memory.
'use strict';
const fs = require('node:fs');
const { Cluster } = require('./cluster');
const { fill, jdk, key, load } = require('./load');
const { nowSeconds, output, sleep, sum, work } = require('./processes');
const { PATIENT, freePorts, printHeading } = require('./servers');
const { Table } = require('./table');

/** More than the 512 MiB of hot records hold. */
const STRINGS = 600_000;
const STRING_BYTES = 1000;
/** More than the cache of summaries holds. It has the most objects, and a full collection visits each. */
const HASHES = 200_000;
const FIELDS = Array.from({ length: 10 }, (_, i) => [`field${i}`, 'x'.repeat(20)]).flat();
const PAUSE = /Pause (\w+).*?(?:->(\d+)M\S*)? ([\d.]+)ms$/gm;

/** Reports the pauses that Java logs during the work, by their kind. */
async function measure(table, phase, act) {
  const [from, begin] = [fs.statSync(work('gc.log')).size, nowSeconds()];
  await act();
  const seconds = nowSeconds() - begin;
  const pauses = [...fs.readFileSync(work('gc.log'), 'latin1').slice(from).matchAll(PAUSE)];
  for (const kind of new Set(pauses.map(pause => pause[1]))) {
    const own = pauses.filter(pause => pause[1] === kind);
    const millis = own.map(pause => Number(pause[3])).sort((a, b) => a - b);
    table.report({ phase, kind }, {
      s: seconds, pauses: millis.length, 'p50 ms': millis[millis.length >> 1], 'max ms': millis.at(-1),
      '% of the time': sum(millis) / 10 / seconds, 'heap after MiB': Number(own.at(-1)[2]),
    });
  }
}

/** Reads and overwrites random keys, so that the caches keep evicting old objects. */
async function churn(server, strings, hashes, seconds) {
  const any = (prefix, count) => key(prefix, Math.floor(Math.random() * count));
  const commands = [() => ['SET', any('key', strings), 'x'.repeat(100)], () => ['STRLEN', any('key', strings)],
    () => ['HSET', any('hash', hashes), 'field0', Math.random()], () => ['HLEN', any('hash', hashes)]];
  for (const end = nowSeconds() + seconds; nowSeconds() < end;) {
    for (const command of commands) {
      await load(server, 6000, command);
    }
  }
}

async function run(options) {
  await printHeading(options);
  process.env.TORC_JAVA_OPTS = `-Xlog:gc:file=${work('gc.log')}::filecount=0 ${process.env.TORC_JAVA_OPTS ?? ''}`;
  const server = new Cluster(await freePorts(options, 1), options,
    { name: 'torc1', memory: options.memory, flags: PATIENT });
  server.start(0, ['server']);
  await server.untilInfo(0, /torc_ready:1/);
  const [strings, hashes] = [STRINGS, HASHES].map(all => Math.ceil(all * options.size / 100));
  const table = new Table();
  await measure(table, 'strings', () => fill(server, strings, STRING_BYTES));
  await measure(table, 'hashes', () => load(server, hashes, i => ['HSET', key('hash', i), ...FIELDS]));
  await measure(table, 'full caches', () => churn(server, strings, hashes, options.seconds));
  await measure(table, 'forced', async () => {
    await output([await jdk('jcmd'), server.pid(0), 'GC.run']);
    await sleep(1);
  });
  table.print();
  const unfit = fs.readFileSync(work('torc1-n1.log'), 'utf8').match(/is paused much/g) ?? [];
  console.log(`\nPeak memory: ${Math.round(server.peakMib())} MiB. Unfit for its pauses: ${unfit.length} times.`);
}

module.exports = {
  pauses: {
    about: 'the pauses of the garbage collector on one node whose caches are full',
    options: { memory: '16GiB', size: 100, seconds: 20 },
    run,
  },
};
