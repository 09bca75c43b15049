// Latency at three places with a network between them, beside a Redis whose master is at the first place.
'use strict';
const fs = require('node:fs');
const { barChart } = require('./chart');
const { LocalClients, percentile, runTest, warmUp } = require('./distance-load');
const { Node, enterNamespace, preload, settle } = require('./faults');
const { findClients } = require('./load');
const { farHostOf, giveMachines, hostOf, setRoundTrips, startNetwork, triangle } = require('./network');
const { MACHINE, PagePart } = require('./page');
const { Failure, background, isInstalled, nowSeconds, output, sleep, sum, until, work } = require('./processes');
const { PROGRAMS, TORC, ask, freePorts, printHeading } = require('./servers');
const { Table } = require('./table');

const PLACES = ['A', 'B', 'C'];
const LABELS = {
  get: 'GET', set: 'SET', hget: 'HGET', hset: 'HSET', script: 'a script', multi: 'HSET and EXPIRE in MULTI',
  'hot-counter': 'INCR of one key', bullmq: 'a job of BullMQ',
};
const FAR_TESTS = ['hot-counter', 'bullmq'];
const CHARTED = ['get', 'set', 'hset', 'hot-counter'];
const CHART = 'distance.svg';
/** A node takes a new distance from its last pings, and gossip then spreads it. */
const ADAPT_SECONDS = 7;
const WARM_UP_SECONDS = 10;

/** A master at A and two replicas, which all sync each write. */
async function startRedis(ports, options) {
  ports.forEach((port, index) => {
    const name = `redis${index + 1}`;
    fs.mkdirSync(work(name));
    background(name, ['env', ...preload(name, 0, options.syncMs), PROGRAMS.redis3, '--port', port, '--dir', work(name),
      '--bind', hostOf(port), '--bind-source-addr', hostOf(port), '--protected-mode', 'no', '--save', '',
      '--appendonly', 'yes', '--appendfsync', 'always', '--repl-diskless-sync-delay', 0,
      ...index > 0 ? ['--replicaof', farHostOf(ports[0]), ports[0]] : []]);
  });
  await until('the replicas follow', async () => (await ask(ports[0], 'INFO')).match(/state=online/g)?.length === 2);
  const places = await Promise.all(ports.map((port, index) => LocalClients.connect(
    { host: (index > 0 ? farHostOf : hostOf)(ports[0]), port: ports[0], localAddress: hostOf(port) },
    options.connections, [['WAITAOF', 1, 1, 0]])));
  return { name: 'redis3', ports, places };
}

async function startTorc(ports, options) {
  const nodes = ports.map((_, index) => new Node(index, ports, ['--set', 'engine.fsync=always',
    '--set', `zone=z${index + 1}`, ...options.torcArgs.split(/\s+/).filter(Boolean)], options.syncMs));
  nodes.forEach(node => node.start());
  await settle(nodes);
  const places = await Promise.all(ports.map(port => LocalClients.connect({ host: hostOf(port), port }, options.connections)));
  return { name: 'torc3', ports, places };
}

/** The batches that the nodes have committed and aborted so far. */
async function batches(server) {
  const infos = await Promise.all(server.places.map(place => place.send([['INFO', 'consistency']])));
  const count = names => sum([...infos.join().matchAll(`batch_(?:${names}):(\\d+)`)].map(line => Number(line[1])));
  return { committed: count('fast|near|slow'), aborted: count('aborted\\w*') };
}

async function measure(server, test, load) {
  const before = await batches(server);
  const { millis, errors } = await runTest(test, server.places, load);
  const after = await batches(server);
  const [committed, aborted] = ['committed', 'aborted'].map(name => after[name] - before[name]);
  const medians = millis.map(times => percentile(times, 50));
  console.error(`  ${server.name} ${test}: ${medians.map(it => it.toFixed(1)).join(', ')} ms ${errors[0] ?? ''}`);
  return {
    ...Object.fromEntries(PLACES.map((place, i) => [`${place} p50 ms`, medians[i]])),
    'mean p50 ms': sum(medians) / PLACES.length,
    ...Object.fromEntries(PLACES.map((place, i) => [`${place} p99 ms`, percentile(millis[i], 99)])),
    errors: errors.length,
    'aborted %': 100 * aborted / (committed + aborted),
  };
}

/** The clients of Redis show how exact the delay is. */
async function printPings(roundTrips, redis) {
  const pings = await Promise.all(redis.places.map(async place => {
    const millis = [];
    for (let begin = nowSeconds(); millis.length < 3; begin = nowSeconds()) {
      await place.send([['PING']]);
      millis.push(1000 * (nowSeconds() - begin));
    }
    return Math.min(...millis).toFixed(2);
  }));
  console.error(`round trips ${roundTrips}: a PING to A takes ${pings.join(', ')} ms`);
}

/** Redis is measured first, while the nodes of Torc adapt to the new distances. Its times vary less. */
async function measureAt({ roundTrips, tests, seconds }, [torc, redis], table, { rate }) {
  const placeOf = port => Math.max(torc.ports.indexOf(port), redis.ports.indexOf(port));
  setRoundTrips((port, other) => triangle(roundTrips)(placeOf(port), placeOf(other)));
  const adapted = sleep(ADAPT_SECONDS);
  await printPings(roundTrips, redis);
  const ofRedis = [];
  for (const test of tests) {
    ofRedis.push(await measure(redis, test, { rate, seconds: seconds / 2 }));
  }
  await adapted;
  for (const test of tests) {
    table.add({ 'round trips': roundTrips, test, server: torc.name }, await measure(torc, test, { rate, seconds }))
      .add({ 'round trips': roundTrips, test, server: redis.name }, ofRedis.shift());
  }
}

/** Writes the chart of the last of --round-trips, and the table of all. */
async function publish(part, table, cases, [torc, redis], options) {
  const figure = (roundTrips, test, server, column) =>
    table.figure({ 'round trips': roundTrips, test, server: server.name }, column);
  const version = (await ask(redis.ports[0], 'INFO', 'server')).match(/redis_version:(\S+)/)[1];
  const charted = options.roundTrips.at(-1);
  const [ab, ac, bc] = charted.split('/');
  const title = 'Median latency in ms at three places, with each write on two of three disks';
  part.writeBeside(CHART, barChart({
    title,
    series: ['Torc: a node at each place, engine.fsync = always',
      `Redis ${version}: the master at A, replicas at B and C, appendfsync always, WAITAOF`],
    rows: options.tests.filter(test => CHARTED.includes(test)).flatMap(test => PLACES.map(place => ({
      label: `${LABELS[test]} at ${place}`,
      values: [torc, redis].map(server => figure(charted, test, server, `${place} p50 ms`)),
    }))),
    hasOneScale: true,
    note: `Shorter is better. Round trips: A-B ${ab}, A-C ${ac}, B-C ${bc} ms. A sync takes ${options.syncMs} ms.`,
  }));
  const shown = new Table();
  for (const { roundTrips, tests } of cases) {
    for (const test of tests) {
      const times = (server, percent) => PLACES
        .map(place => figure(roundTrips, test, server, `${place} p${percent} ms`))
        .map(millis => Number.isNaN(millis) ? '-' : millis.toFixed(millis < 10 ? 1 : 0)).join(', ');
      shown.add({
        'round trips': roundTrips, request: LABELS[test], 'Torc, p50': times(torc, 50), 'Redis, p50': times(redis, 50),
        'Torc, p99': times(torc, 99), 'Redis, p99': times(redis, 99),
      }, Object.fromEntries(['errors', 'aborted %'].map(column => [column, figure(roundTrips, test, torc, column)])));
    }
  }
  const lines = [`![${title}](${CHART})`];
  shown.print(markdown => lines.push(markdown));
  part.write([...lines, '', `Measured with ${await output([TORC, '--version'])} and Redis ${version}, on ${MACHINE}.`,
    `Each row of Torc has ${options.rate} requests a second for at least ${options.seconds * options.rounds} s.`]);
}

async function run(options) {
  const part = options.page && new PagePart(options.page, 'distance');
  findClients();
  if (!isInstalled(PROGRAMS.redis3)) {
    throw new Failure(`there is no program ${PROGRAMS.redis3}; run compat-tests/servers/fetch, or set REDIS3`);
  }
  await enterNamespace(() => printHeading(options));
  await startNetwork();
  const ports = await freePorts(options, 2 * PLACES.length);
  giveMachines(ports);
  const redis = await startRedis(ports.slice(PLACES.length), options);
  const torc = await startTorc(ports.slice(0, PLACES.length), options);
  await Promise.all([torc, redis].map(server => server.places[0].fill()));
  const cases = options.roundTrips.map(roundTrips => ({ roundTrips, tests: options.tests, seconds: options.seconds }));
  if (options.far !== 'none') {
    cases.push({ roundTrips: options.far, tests: FAR_TESTS, seconds: 2 * options.seconds });
  }
  console.error('warm-up');
  setRoundTrips(() => 2);
  await warmUp([...new Set(cases.flatMap(each => each.tests))], torc.places, WARM_UP_SECONDS * options.warmUps);
  const table = new Table();
  for (let round = 0; round < options.rounds; round++) {
    for (const each of cases) {
      await measureAt(each, [torc, redis], table, options);
    }
    // In the next round, each node of Torc is at another place.
    [torc.ports, torc.places] = [torc.ports, torc.places].map(([first, ...rest]) => [...rest, first]);
  }
  [...PLACES, 'mean'].forEach(place => table.compare(`${place} p50 ms`, 'redis3', () => ({ server: redis.name })));
  table.print();
  if (part) {
    await publish(part, table, cases, [torc, redis], options);
  }
  const errors = sum(cases.flatMap(({ roundTrips, tests }) => tests.flatMap(test =>
    [torc, redis].map(server => table.figure({ 'round trips': roundTrips, test, server: server.name }, 'errors')))));
  if (errors > 0) {
    throw new Failure(`${errors} requests have failed`);
  }
}

module.exports = {
  distance: {
    about: 'latency at three distant places beside Redis with WAITAOF, also as a chart. It needs root and gcc',
    tests: Object.keys(LABELS),
    options: {
      'round-trips': ['2/2/2', '20/70/80'], tests: Object.keys(LABELS).filter(test => test !== 'bullmq'),
      far: '80/150/220', 'sync-ms': 2, rate: 150, connections: 40, seconds: 2, rounds: 1, 'warm-ups': 2, page: '',
    },
    run,
  },
};
