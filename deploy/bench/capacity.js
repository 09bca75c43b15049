// The CPU time of the busiest node, as a cluster gets more nodes.
'use strict';
const fs = require('node:fs');
const { redisBenchmark } = require('./load');
const { Failure, cpuMicros, nowSeconds, sum } = require('./processes');
const { printHeading, start } = require('./servers');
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

module.exports = {
  'scale-out': {
    about: 'the CPU time of the busiest of three and of six nodes for one operation. Each node has all --connections',
    servers: Object.keys(CLUSTERS),
    tests: Object.keys(COMMANDS),
    options: { servers: ['3', '6-in-zones', 'twice-3'], former: '', tests: Object.keys(COMMANDS), connections: 200,
      requests: 36_000, keys: 1_000_000, rounds: 3, 'warm-ups': 1 },
    run: scaleOut,
  },
};
