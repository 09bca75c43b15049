// What limits ordered commands besides their cost: the placement, single threads, the syncs of other keys, and Java's compiler.
'use strict';
const fs = require('node:fs');
const { Node, enterNamespace, settle } = require('./faults');
const { findClients, redisBenchmark, workload } = require('./load');
const { cpuMicros, nowSeconds, sum } = require('./processes');
const { ask, freePorts, printHeading, start, startAll } = require('./servers');
const { Table, inRounds } = require('./table');

const CLIENTS_OF_A_NODE = 8;
const BUSIEST = 'busiest node, µs';
const THREADS = { 'ledger %': 'torc-ledger', 'sync %': 'torc-sync', 'shard %': 'torc-shard', 'executor %': 'torc-executor',
  'event loop %': 'vert.x-event', 'any thread %': '' };
/**
 * The zones and the names of the clusters. Two clusters of three share nothing but the machine. So they show the best
 * result that six nodes can have on it.
 */
const CLUSTERS = { 3: [1, 'torc3'], '6-in-zones': [3, 'torc6'], 6: [1, 'torc-ring6'], 'twice-3': [1, 'torc-a3', 'torc-b3'] };

/** Java may end a compiler's thread at any time. */
function threadsWithoutCompiler(pid) {
  return fs.readdirSync(`/proc/${pid}/task`).flatMap(id => {
    const task = `${pid}/task/${id}`;
    try {
      const name = fs.readFileSync(`/proc/${task}/comm`, 'latin1').trim();
      return name.includes('Compiler') ? [] : [{ id, name, micros: cpuMicros([task]) }];
    } catch {
      return [];
    }
  });
}

const microsWithoutCompiler = pid => sum(threadsWithoutCompiler(pid).map(thread => thread.micros));

async function busiest(servers, test, clients, seconds) {
  const times = () => servers.flatMap(server => server.pids).map(microsWithoutCompiler);
  const before = times();
  const loads = await Promise.all(servers.map(server => workload(server, test, seconds,
    { CLIENTS: CLIENTS_OF_A_NODE * server.ports.length, ...clients === 'routing' && { ROUTING: 1 } })));
  const [rate, errors] = ['ops/s', 'errors'].map(column => sum(loads.map(figures => figures[column])));
  const spent = times().map((time, i) => (time - before[i]) / rate / seconds);
  return { 'ops/s': rate, errors, 'all nodes, µs': sum(spent), [BUSIEST]: Math.max(...spent) };
}

/**
 * The servers run one after the other. Twice the nodes compile twice as much, so they get twice the warm-ups. All use
 * only Java's quick compiler, because six nodes on few cores need many minutes for the other one.
 */
async function scaleOut(options) {
  findClients();
  process.env.TORC_JAVA_OPTS = `-XX:TieredStopAtLevel=1 ${process.env.TORC_JAVA_OPTS ?? ''}`;
  await printHeading(options);
  const table = new Table();
  for (const nodes of options.servers) {
    const [zones, ...names] = CLUSTERS[nodes];
    const servers = [];
    for (const name of names) {
      servers.push(await start(name, options, { torc: ['--zones', zones] }));
    }
    const warmUps = options.warmUps * sum(servers.map(server => server.ports.length)) / 3;
    await inRounds(table, { warmUps, rounds: options.rounds }, async rows => {
      for (const test of options.tests) {
        for (const clients of options.clients) {
          rows.add({ test, clients, nodes }, await busiest(servers, test, clients, options.seconds));
        }
      }
    });
    await Promise.all(servers.map(server => server.down()));
  }
  ['3', 'twice-3'].forEach(nodes => table.compare(BUSIEST, nodes, () => ({ nodes })));
  table.print();
}

/** Each node runs as on 16 cores. The table has the greatest share of each kind of thread on any node. */
async function manyCores(options) {
  findClients();
  process.env.TORC_JAVA_OPTS = `-XX:ActiveProcessorCount=16 ${process.env.TORC_JAVA_OPTS ?? ''}`;
  // With less, the nodes start fewer threads.
  process.env.TORC_MEMORY ??= '12GiB';
  const table = new Table();
  for (const server of await startAll(options)) {
    for (let round = 1 - options.warmUps; round <= options.rounds; round++) {
      for (const test of options.tests) {
        const before = new Map(server.pids.flatMap(threadsWithoutCompiler).map(({ id, micros }) => [id, micros]));
        const figures = await workload(server, test, options.seconds, { CLIENTS: options.connections });
        for (const threads of server.pids.map(threadsWithoutCompiler)) {
          const spent = threads.map(({ id, name, micros }) => ({ name, micros: micros - (before.get(id) ?? 0) }));
          for (const [kind, prefix] of Object.entries(THREADS)) {
            const most = Math.max(0, ...spent.filter(({ name }) => name.startsWith(prefix)).map(({ micros }) => micros));
            figures[kind] = Math.max(figures[kind] ?? 0, 100 * most / sum(spent.map(({ micros }) => micros)));
          }
        }
        (round > 0 ? table : new Table()).add({ server: server.name, test }, figures);
      }
    }
  }
  table.print();
}

async function firstMinute(options) {
  findClients();
  await printHeading(options);
  const table = new Table();
  for (const name of options.servers) {
    const begin = nowSeconds();
    const server = await start(name, options);
    const figures = { 'start s': nowSeconds() - begin };
    for (let round = 1; round <= options.rounds; round++) {
      figures[`to ${round * options.seconds} s`] = (await workload(server, 'bullmq', options.seconds))['ops/s'];
    }
    table.add({ server: name }, figures);
    await server.down();
  }
  table.print();
}

/** One reader asks each node in turn, beside four writers of other keys. The table has the slowest node. */
async function slowSync(options) {
  findClients();
  await enterNamespace(() => printHeading(options));
  const ports = await freePorts(options, 3);
  const nodes = ports.map((_, index) => new Node(index, ports, options.torcArgs.split(/\s+/).filter(Boolean)));
  nodes.forEach(node => node.start(options.former ? `${options.former}/deploy/torc` : undefined));
  await settle(nodes);
  await Promise.all([ask(ports[0], 'SET', 'string', 1), ask(ports[0], 'HSET', 'hash', 'field', 1)]);
  nodes.forEach(node => node.suffer('m'));
  workload({ ports }, 'session', 86_400, { CLIENTS: 4 }).catch(() => {});
  const table = new Table();
  for (let round = 1 - options.warmUps; round <= options.rounds; round++) {
    for (const words of [['GET', 'string'], ['HGET', 'hash', 'field']]) {
      const rates = [];
      for (const port of ports) {
        rates.push((await redisBenchmark({ port, requests: options.requests, connections: 1, keys: 1 }, words))['ops/s']);
      }
      (round > 0 ? table : new Table()).add({ test: words[0] }, { 'mean µs': 1e6 / Math.min(...rates) });
    }
  }
  table.compare('mean µs', 'GET', () => ({ test: 'GET' })).print();
}

const choices = { servers: Object.keys(CLUSTERS), tests: ['session', 'plain-set'], clients: ['routing', 'fixed'] };
module.exports = {
  'scale-out': {
    about: 'the CPU time of the busiest of three and of six nodes for one operation',
    ...choices,
    options: { ...choices, rounds: 3, 'warm-ups': 1, seconds: 5 },
    run: scaleOut,
  },
  'many-cores': {
    about: "the share of the busiest threads in a node's CPU time, with the threads of 16 cores",
    servers: ['torc3', 'former3'],
    tests: ['session', 'sliding-window', 'multi-of-10'],
    options: { servers: ['torc3'], former: '', tests: ['session', 'sliding-window'], connections: 96, rounds: 3,
      'warm-ups': 6, seconds: 4 },
    run: manyCores,
  },
  'first-minute': {
    about: 'BullMQ jobs a second on nodes that have just started',
    servers: ['torc1', 'torc3', 'former1', 'former3'],
    options: { servers: ['torc3'], former: '', rounds: 16, seconds: 5 },
    run: firstMinute,
  },
  'slow-sync': {
    about: 'GET and HGET beside writers, if each sync takes 2 ms. It needs root and gcc',
    options: { former: '', rounds: 3, 'warm-ups': 5, requests: 1000 },
    run: slowSync,
  },
};
