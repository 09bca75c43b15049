// What limits commands besides their cost: the placement, single threads, the syncs of other keys, and Java's compiler.
'use strict';
const fs = require('node:fs');
const { Node, enterNamespace, settle } = require('./faults');
const { findClients, redisBenchmark, workload } = require('./load');
const { Failure, cpuMicros, nowSeconds, sum } = require('./processes');
const { ask, freePorts, printHeading, start, startAll } = require('./servers');
const { Table, inRounds } = require('./table');

const WARM_UP_OF_A_NODE = 4_000;
const VALUE = 'x'.repeat(100);
const COMMANDS = {
  set: ['SET', 's:__rand_int__', VALUE],
  get: ['GET', 's:__rand_int__'],
  hset: ['HSET', 'h:__rand_int__', 'f', VALUE],
  transfer: ['EVAL', "redis.call('decr', KEYS[1]) return redis.call('incr', KEYS[2])", 2, 'a:__rand_int__', 'a:__rand_int__'],
};
const BUSIEST = 'busiest node, µs';
const THREADS = { 'ledger %': 'torc-ledger', 'sync %': 'torc-sync', 'shard %': 'torc-shard', 'executor %': 'torc-executor',
  'event loop %': 'vert.x-event', 'any thread %': '' };
/**
 * The zones and the names of the clusters. Two clusters of three share nothing but the machine. So they show the best
 * result that six nodes can have on it.
 */
const CLUSTERS = {
  3: [1, 'torc3'], '6-in-zones': [3, 'torc6'], 6: [1, 'torc-ring6'], 'twice-3': [1, 'torc-a3', 'torc-b3'],
  former3: [1, 'former3'], 'former6-in-zones': [3, 'former6'],
};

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

/** Each node has enough clients to fill its batches, and they do not route. They stop at their first error. */
async function busiest(servers, test, { requests, connections, keys }) {
  const ports = servers.flatMap(server => server.ports);
  const times = () => servers.flatMap(server => server.pids).map(microsWithoutCompiler);
  const [before, begin] = [times(), nowSeconds()];
  const runs = await Promise.allSettled(ports.map(port =>
    redisBenchmark({ port, requests: requests / ports.length, connections, keys }, COMMANDS[test])));
  const failed = runs.filter(run => run.reason);
  failed.forEach(run => console.error(run.reason.message));
  const spent = times().map((time, i) => (time - before[i]) / requests);
  return { 'ops/s': requests / (nowSeconds() - begin), errors: failed.length, 'all nodes, µs': sum(spent),
    [BUSIEST]: Math.max(...spent) };
}

/**
 * The clusters run one after the other, because idle nodes need CPU time too. Each node gets as many requests to warm
 * up. All use only Java's quick compiler, because six nodes on few cores need many minutes for the other one.
 */
async function scaleOut(options) {
  if (options.servers.some(name => name.startsWith('former'))
    && !(options.former && fs.existsSync(`${options.former}/deploy/torc`))) {
    throw new Failure(`--former = ${options.former || '(none)'} is not allowed; allowed: a checkout of Torc`, 2);
  }
  process.env.TORC_JAVA_OPTS = `-XX:TieredStopAtLevel=1 ${process.env.TORC_JAVA_OPTS ?? ''}`;
  await printHeading(options);
  const table = new Table();
  for (const nodes of new Set(options.servers)) {
    const [zones, ...names] = CLUSTERS[nodes];
    const servers = [];
    for (const name of names) {
      servers.push(await start(name, options, { torc: ['--zones', zones] }));
    }
    const warmUp = { ...options, requests: WARM_UP_OF_A_NODE * sum(servers.map(server => server.ports.length)) };
    await inRounds(table, options, async (rows, isWarmUp) => {
      for (const test of options.tests) {
        rows.add({ test, nodes }, await busiest(servers, test, isWarmUp ? warmUp : options));
      }
    });
    table.print(console.error);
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

module.exports = {
  'scale-out': {
    about: 'the CPU time of the busiest of three and of six nodes for one operation. Each node has all --connections',
    servers: Object.keys(CLUSTERS),
    tests: Object.keys(COMMANDS),
    options: { servers: ['3', '6-in-zones', 'twice-3'], former: '', tests: Object.keys(COMMANDS), connections: 200,
      requests: 36_000, keys: 1_000_000, rounds: 3, 'warm-ups': 1 },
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
