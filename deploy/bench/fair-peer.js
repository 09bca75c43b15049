// Three nodes of Torc beside a Redis that also has each write on two of three disks before its client continues.
'use strict';
const { barChart } = require('./chart');
const { fill, findClients, fullSpeed, withCpu, workload } = require('./load');
const { MACHINE, PagePart } = require('./page');
const { Failure, output, sum } = require('./processes');
const { TORC, ask, startAll } = require('./servers');
const { Table, inRounds } = require('./table');

const CPU = 'CPU µs';
const SERVERS = ['torc3', 'redis3'];
const KEYS = 100_000;
const BYTES = 100;
const CONNECTIONS = 50;
const CHART = 'performance.svg';
/** All but `get` are programs of workloads.js. */
const LABELS = {
  get: 'GET',
  'plain-set': 'SET',
  'list-queue': 'list queue, as in Sidekiq',
  bullmq: 'BullMQ (Redis without WAITAOF)',
  'sliding-window': 'rate limiter, a script',
  session: 'HSET and EXPIRE in MULTI',
  'transfer-of-16': 'transfer among 16 keys, a script',
  'multi-of-10': '10 SETs in MULTI',
  'one-client': 'transfer, one client',
};

/** GET comes from redis-benchmark, because a client in Node.js would be slower than the servers. */
async function measure(server, test, { requests, seconds }) {
  return test === 'get'
    ? { ...await fullSpeed(server, { requests, keys: KEYS, connections: CONNECTIONS }, ['-t', 'get']), errors: 0 }
    : withCpu(server, figures => figures['ops/s'] * seconds,
      () => workload(server, test, seconds, server.name === 'redis3' ? { WAITAOF: 1 } : {}));
}

/** Writes the chart beside the page, and the chart's link, the table and the machine into the page. */
async function publish(part, table, options, redis) {
  const both = (test, column) => SERVERS.map(server => table.figure({ test, server }, column));
  const errors = sum(options.tests.flatMap(test => both(test, 'errors')));
  if (errors > 0) {
    throw new Failure(`${errors} requests have failed, so ${options.page} is unchanged`);
  }
  const version = (await ask(redis.ports[0], 'INFO', 'server')).match(/redis_version:(\S+)/)[1];
  const title = 'Operations a second, with each write on two of three disks';
  part.writeBeside(CHART, barChart({
    title,
    series: ['Torc: three nodes, engine.fsync = always', `Redis ${version}: two replicas, appendfsync always, WAITAOF`],
    rows: options.tests.map(test => ({ label: LABELS[test], values: both(test, 'ops/s') })),
    note: `Each pair has its own scale. Clients and servers share ${MACHINE}.`,
  }));
  const lines = [`![${title}](${CHART})`];
  const shown = new Table();
  for (const test of options.tests) {
    const [[rate, peerRate], [cpu, peerCpu]] = [both(test, 'ops/s'), both(test, CPU)];
    shown.add({ operation: LABELS[test] }, {
      'Torc, ops/s': rate, 'Redis, ops/s': peerRate, '× Redis': rate / peerRate,
      'Torc, CPU µs': cpu, 'Redis, CPU µs': peerCpu,
    });
  }
  shown.print(markdown => lines.push(markdown));
  lines.push('', `Measured with ${await output([TORC, '--version'])} and Redis ${version}, on ${MACHINE}.`,
    `Each figure is the median of ${options.rounds} rounds, after ${options.warmUps} warm-up rounds.`);
  part.write(lines);
}

async function fairPeer(options) {
  const part = options.page && new PagePart(options.page, 'fair-peer');
  findClients();
  const servers = await startAll({ ...options, servers: SERVERS, given: new Set(['servers']) },
    { torc: ['--set', 'engine.fsync=always'] });
  for (const server of options.tests.includes('get') ? servers : []) {
    await fill(server, KEYS, BYTES);
  }
  const table = await inRounds(new Table(), options, async (results, isWarmUp) => {
    for (const test of options.tests) {
      for (const server of isWarmUp ? servers.slice(0, 1) : servers) {
        const figures = await measure(server, test, options);
        results.add({ test, server: server.name },
          { 'ops/s': figures['ops/s'], [CPU]: figures[CPU], errors: figures.errors });
      }
    }
  });
  table.compare('ops/s', 'redis3', () => ({ server: 'redis3' })).print();
  if (part) {
    await publish(part, table, options, servers[1]);
  }
}

module.exports = {
  'fair-peer': {
    about: 'GET, SET and whole programs beside Redis with two replicas and WAITAOF, also as a chart',
    run: fairPeer,
    tests: Object.keys(LABELS),
    options: { tests: Object.keys(LABELS), rounds: 3, 'warm-ups': 5, seconds: 3, requests: 100_000, page: '' },
  },
};
