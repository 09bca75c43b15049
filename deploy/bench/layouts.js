// The layouts of docs/operate/layouts.md: the latency at each place, and what works after the loss of each one.
'use strict';
const fs = require('node:fs');
const { LocalClients, percentile, runTest, warmUp } = require('./distance-load');
const { Node, enterNamespace, settle } = require('./faults');
const { findClients } = require('./load');
const { giveMachines, hostOf, setRoundTrips, startNetwork, triangle } = require('./network');
const { MACHINE, PagePart } = require('./page');
const { Failure, nowSeconds, output, sleep, until, work } = require('./processes');
const { TORC, ask, freePorts, isHealthy, printHeading } = require('./servers');
const { Table } = require('./table');

/**
 * A node is named by its data centre and its zone. `replicas` is the number in each data centre, `places` has the nodes
 * with clients, and `losses` what is cut off in turn.
 */
const LAYOUTS = {
  'three-zones': {
    nodes: ['one/A', 'one/B', 'one/C'], roundTrip: () => 2, level: 'sloppy',
    places: [0, 1, 2], losses: ['one/A', 'one/B', 'one/C'],
  },
  'three-regions': {
    nodes: ['A/1', 'B/1', 'C/1'], roundTrip: triangle('20/70/80'), level: 'sloppy', replicas: 1,
    places: [0, 1, 2], losses: ['A', 'B', 'C'],
  },
  'two-data-centres': {
    nodes: ['A/1', 'A/2', 'A/3', 'B/1', 'B/2', 'B/3'], roundTrip: (node, other) => (node < 3) === (other < 3) ? 2 : 70,
    level: 'local_quorum', replicas: 3, places: [0, 3], losses: ['A', 'B', 'A/1'],
  },
};
const COMPARED_LEVEL = 'sloppy';
const COMMANDS = { get: 'GET', set: 'SET', hset: 'HSET', script: 'script' };
const WARM_UP_SECONDS = 5;
/** The requests of each command that each remaining node gets after a loss. */
const TRIALS = 8;

const centerOf = name => name.split('/')[0];
const field = (info, name) => info.match(`(?:^|\n)${name}:([^\r\n]*)`)?.[1];

async function start(layout, options) {
  const ports = await freePorts(options, layout.nodes.length);
  giveMachines(ports);
  const nodes = layout.nodes.map((name, index) => new Node(index, ports, [...[`data-center=${centerOf(name)}`,
    `zone=${name.split('/')[1]}`, `cluster.replicas=${ports.length}`, `cluster.read-level=${layout.level}`,
    `cluster.write-level=${layout.level}`].flatMap(setting => ['--set', setting]),
  ...options.torcArgs.split(/\s+/).filter(Boolean)], options.syncMs));
  const cutOff = lost => setRoundTrips((...pair) => {
    const [node, other] = pair.map(port => ports.indexOf(port));
    return lost.includes(nodes[node]) || lost.includes(nodes[other]) ? Infinity : layout.roundTrip(node, other);
  });
  cutOff([]);
  nodes.forEach(node => node.start());
  await settle(nodes);
  for (const center of layout.replicas ? new Set(layout.nodes.map(centerOf)) : []) {
    await until(`${center} has its replicas`, async () =>
      await ask(ports[0], 'KV.TOPOLOGY', 'REPLICAS', center, layout.replicas) === 'OK', { limitSeconds: 30 });
  }
  await until('no slot moves', async () => field(await ask(ports[0], 'INFO', 'torc'), 'topology_slots_left') === '0');
  for (const node of nodes) {
    node.place = await LocalClients.connect({ host: hostOf(node.port), port: node.port }, TRIALS);
  }
  await nodes[0].place.fill();
  return { nodes, cutOff };
}

/** For each command: whether it works at all of these nodes, at none, or in part. */
async function trial(nodes, level) {
  const places = await Promise.all(nodes.map(node => LocalClients.connect(node.place.address, TRIALS)));
  const onEachConnection = request => places.flatMap(place => Array.from({ length: TRIALS }, () => request(place)));
  await Promise.all(onEachConnection(place => place.send([['KV.LEVEL', 'READ', level, 'WRITE', level]])));
  const verdicts = {};
  for (const [test, command] of Object.entries(COMMANDS)) {
    const results = await Promise.allSettled(onEachConnection(place => place.request(test)));
    const failed = results.filter(result => result.status === 'rejected').length;
    verdicts[command] = failed === 0 ? 'works' : failed === results.length ? 'fails' : 'in part';
  }
  places.forEach(place => place.close());
  return verdicts;
}

/** Returns a row for the layout's level, and one for SLOPPY. The first must be what INFO has predicted. */
async function lose(loss, layout, { nodes, cutOff }, options) {
  const lost = nodes.filter((_, index) => `${layout.nodes[index]}/`.startsWith(`${loss}/`));
  const left = nodes.filter(node => !lost.includes(node));
  const name = loss.replace('one/', '');
  const kind = loss.includes('/') ? 'zone' : 'data centre';
  const info = await ask(left[0].port, 'INFO', 'torc');
  const [plain, ordered] = ['plain', 'ordered'].map(path =>
    field(info, `can_lose_${kind === 'zone' ? 'zones' : 'data_centers'}_${path}`).split(',').includes(name));
  cutOff(lost);
  await sleep(options.afterSeconds);
  const health = (await Promise.all(left.map(node => isHealthy(node.port)))).every(Boolean) ? '200' : '503';
  const rows = [];
  for (const level of new Set([layout.level, COMPARED_LEVEL])) {
    rows.push({ lost: `${kind} ${name}`, level, ...await trial(left, level), '/health': rows.length ? '' : health });
  }
  const isPredicted = [[rows[0].GET, plain], [rows[0].SET, plain], [rows[0].script, ordered]]
    .every(([verdict, works]) => (verdict === 'works') === works) && (health === '200') === plain;
  const healed = nowSeconds();
  cutOff([]);
  await settle(nodes);
  console.error(`  ${Object.values(rows[0]).join(', ')}; all are fit after ${Math.round(nowSeconds() - healed)} s`);
  return { rows, isPredicted };
}

async function measure(name, [latencies, losses], options) {
  console.error(`starting ${name}`);
  const layout = LAYOUTS[name];
  const cluster = await start(layout, options);
  const places = layout.places.map(index => cluster.nodes[index].place);
  await warmUp(Object.keys(COMMANDS), places, WARM_UP_SECONDS * options.warmUps);
  console.error(await output([TORC, 'status', '--host', places[0].address.host, '--port', places[0].address.port]));
  const [medians, problems] = [{}, []];
  for (const [test, command] of Object.entries(COMMANDS)) {
    const { millis, errors } = await runTest(test, places, options);
    medians[command] = millis.map(times => percentile(times, 50).toFixed(0)).join(', ');
    problems.push(...errors.slice(0, 1).map(error => `${command} in ${name}: ${error.message}`));
  }
  const layoutName = name.replaceAll('-', ' ');
  latencies.add({ layout: layoutName, level: layout.level, ...medians }, {});
  for (const loss of layout.losses) {
    const { rows, isPredicted } = await lose(loss, layout, cluster, options);
    rows.forEach(row => losses.add({ layout: layoutName, ...row }, {}));
    problems.push(...isPredicted ? [] : [`${name} without ${loss} does not behave as INFO has predicted`]);
  }
  for (const node of cluster.nodes) {
    node.place.close();
    await node.stop('SIGKILL');
    fs.rmSync(work(node.name), { recursive: true });
  }
  return problems;
}

async function run(options) {
  const part = options.page && new PagePart(options.page, 'layouts');
  findClients();
  await enterNamespace(() => printHeading(options));
  await startNetwork();
  const [tables, problems, lines] = [[new Table(), new Table()], [], []];
  for (const name of options.tests) {
    problems.push(...await measure(name, tables, options));
  }
  tables.forEach(table => table.print(markdown => lines.push(markdown)));
  console.log(lines.join('\n'));
  if (problems.length > 0) {
    throw new Failure(problems.join('; '));
  }
  if (part) {
    part.write([...lines, '', `Measured with ${await output([TORC, '--version'])}, on ${MACHINE}.`]);
  }
}

module.exports = {
  layouts: {
    about: 'latency in each layout of the manual, and what works after the loss of each place. It needs root and gcc',
    tests: Object.keys(LAYOUTS),
    options: {
      tests: Object.keys(LAYOUTS), 'sync-ms': 2, rate: 60, seconds: 1.5, 'after-seconds': 6, 'warm-ups': 1, page: '',
    },
    run,
  },
};
