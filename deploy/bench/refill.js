// How fast a node without data gets its copy from the two others.
'use strict';
const fs = require('node:fs');
const { Cluster, FOUNDERS, LONG } = require('./cluster');
const { DataSet } = require('./data-set');
const { enterNamespace } = require('./faults');
const { settle } = require('./load');
const { giveMachines, setRoundTrips, startNetwork } = require('./network');
const { Probe } = require('./probe');
const { attempt, nowSeconds, until } = require('./processes');
const { freePorts, printHeading, scriptOf } = require('./servers');
const { Table } = require('./table');

const COLLECTIONS = ['hashes', 'sorted-sets', 'lists', 'streams'];
const SHAPES = {
  strings: { strings: [1_000_000] },
  ...Object.fromEntries(COLLECTIONS.map(type => [type, { [type]: [100_000, 10] }])),
  expiring: { expiring: [1_000_000] },
  '4kb': { '4kb': [250_000] },
  mix: {
    strings: [295_000], expiring: [100_000], '4kb': [5000],
    ...Object.fromEntries(COLLECTIONS.map(type => [type, [15_000, 10]])),
  },
};
const SOURCES = [0, 1];
/** The keys of the requests beside a copy, and the seconds in which Java compiles their code. */
const REQUESTED = { key: [2000] };
const WARM_SECONDS = 40;

/** Kills a node when the receiver has a third of the keys, and starts it again. */
async function interrupt(cluster, data, receiver, victim, command) {
  let keys;
  await until('a third has arrived', async () => (keys = await cluster.metric(receiver, 'torc_keys')) >= data.keys / 3,
    LONG);
  await cluster.kill(victim);
  cluster.start(victim, victim === receiver ? command : undefined);
  return { 'killed at %': 100 * keys / data.keys };
}

/** The last node loses its disk. It starts again, or a node with the next name replaces it. */
async function copy(cluster, data, isReplaced, kill) {
  const lost = Math.max(...cluster.running);
  const [receiver, command] = isReplaced ? [lost + 1, ['replace', `n${lost + 1}`, cluster.address(0)]] : [lost];
  await cluster.loseDisk(lost);
  if (isReplaced) {
    await cluster.untilInfo(0, new RegExp(`name=n${lost + 1},.*state=down`));
  }
  cluster.resetPeaks();
  const [begin, cpuAtBegin] = [nowSeconds(), cluster.cpuMicros];
  cluster.start(receiver, command);
  const [started, cpuAtStart] = [await cluster.untilStarted(receiver), cluster.cpuMicros];
  const killed = kill !== 'none' && await interrupt(cluster, data, receiver, kill === 'source' ? 1 : receiver, command);
  const end = await cluster.untilRefilled(receiver);
  return {
    'copy s': end - started, 'with the start s': end - begin,
    'CPU µs': (cluster.cpuMicros - cpuAtStart) / data.records,
    'with the start µs': (cluster.cpuMicros - cpuAtBegin) / data.records,
    'receiver MiB': cluster.peakMib([receiver]), 'source MiB': cluster.peakMib(SOURCES), ...killed,
  };
}

async function besideRequests(cluster, data, rate, work) {
  const probe = await Probe.start(cluster, data.keysOf('key'), { rate });
  await probe.warmUp(WARM_SECONDS);
  let figures;
  await probe.measure('requests', async () => void (figures = await work())).finally(() => probe.end());
  return figures;
}

async function measure(cluster, test, data, copies, tables) {
  const labels = { test, server: cluster.name };
  await cluster.up();
  tables.imports.report(labels, { keys: data.keys, records: data.records, 'import s': await data.importInto(cluster) });
  for (const [index, { roundTrip, kill, rate = 0 }] of copies.entries()) {
    for (const source of SOURCES) {
      await cluster.untilCaughtUp(source);
      await cluster.untilHolds(source, data.keys);
    }
    await Promise.all(SOURCES.map(source => settle({ pids: [cluster.pid(source)] })));
    setRoundTrips(() => roundTrip);
    const work = () => copy(cluster, data, test === '4kb', kill);
    tables.copies.report({ ...labels, copy: index + 1, 'round trip': roundTrip, kill, rate },
      await (rate > 0 ? besideRequests(cluster, data, rate, work) : work()));
    await attempt(() => cluster.verifyAlone(Math.max(...cluster.running), data));
  }
}

async function run(options) {
  const servers = options.servers.map(name => ({ name, script: scriptOf(name, options) }));
  const compared = options.beside.map(rate => ({ roundTrip: options.roundTrip[0], kill: 'none', rate }));
  const copies = [...compared, ...options.roundTrip.slice(1).map(roundTrip => ({ roundTrip, kill: 'none' })),
    ...options.kill.filter(kill => kill !== 'none').map(kill => ({ roundTrip: options.roundTrip[0], kill }))];
  const isFar = options.roundTrip.some(Boolean);
  await (isFar ? enterNamespace(() => printHeading(options)) : printHeading(options));
  const [redisPort, ...ports] = await freePorts(options, 1 + FOUNDERS.length + copies.length);
  if (isFar) {
    await startNetwork();
    giveMachines(ports);
  }
  const tables = { imports: new Table(), copies: new Table() };
  for (const test of options.tests) {
    const data = new DataSet({ ...SHAPES[test], ...(options.beside.some(Boolean) && REQUESTED) }, options.size);
    await data.save(redisPort);
    for (const server of servers) {
      const cluster = new Cluster(ports, options, server);
      setRoundTrips(() => 0);
      await attempt(() => measure(cluster, test, data, server.name === 'torc3' ? copies : compared, tables));
      await cluster.down();
      fs.rmSync(cluster.directory, { recursive: true });
    }
  }
  const torc = () => ({ server: 'torc3' });
  tables.imports.compare('import s', 'torc3', torc).print();
  tables.copies.compare('copy s', 'torc3', torc).compare('with the start s', 'torc3', torc).print();
}

module.exports = {
  refill: {
    about: 'the import into three nodes, and the time in which one of them gets its data back',
    servers: ['torc3', 'former3'],
    tests: Object.keys(SHAPES),
    options: {
      servers: ['torc3'], former: '', tests: Object.keys(SHAPES), size: 100, 'round-trip': [0], kill: ['none'],
      beside: [0],
    },
    run,
  },
};
