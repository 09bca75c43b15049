// The benchmarks that measure how long requests wait: at steady rates, and while the nodes change.
'use strict';
const { Cluster } = require('./cluster');
const { connect, fill, fullSpeed, redisBenchmark, steadyLoad } = require('./load');
const { nowSeconds, sleep } = require('./processes');
const { freePorts, printHeading, start, startAll } = require('./servers');
const { Table } = require('./table');

// latency

async function latency(options) {
  const [highest, table] = [new Table(), new Table()];
  for (const server of await startAll(options)) {
    await fill(server, options.keys, options.bytes);
    const size = { keys: options.keys, connections: 50, requests: options.requests / server.ports.length };
    for (const port of server.ports) {
      await redisBenchmark({ ...size, port }, ['-d', options.bytes, '-t', 'set,get']);
    }
    for (const test of ['set', 'get']) {
      highest.add({ server: server.name, 'at full speed': test },
        await fullSpeed(server, { ...size, requests: options.requests / 6 }, ['-d', options.bytes, '-t', test]));
    }
    const probe = await steadyLoad(server.ports, options);
    for (const rate of options.rates) {
      probe.phase(rate);
      await sleep(options.seconds / 2);
      for (let round = 1; round <= options.rounds; round++) {
        probe.phase(rate, `${rate} a second${options.rounds > 1 ? `, run ${round}` : ''}`);
        await sleep(options.seconds);
      }
    }
    (await probe.end())
      .forEach(({ name, command, figures }) => table.add({ server: server.name, phase: name, command }, figures));
  }
  highest.print();
  table.print();
}

// small-change

/** A join counts from when the cluster has accepted the node, because the start of Java is no part of it. */
async function smallChange(options) {
  await printHeading(options);
  const cluster = await new Cluster(await freePorts(options, 4), options).up();
  await fill(cluster, 1, 100);
  const table = new Table();
  for (let round = 1; round <= options.rounds; round++) {
    const started = nowSeconds();
    cluster.start(3, ['join', cluster.address(0)]);
    const accepted = await cluster.untilTopology(/, 4 members/);
    const joined = await cluster.untilMoved();
    const left = await cluster.leave(3);
    table.add({ round }, { 'start s': accepted - started, 'join s': joined - accepted, 'leave s': left - joined });
  }
  table.print();
}

// recovery

/** A suspended node neither answers nor closes its connections. It is the first replica of a third of the keys. */
async function suspend(server) {
  const [port] = server.ports;
  await redisBenchmark({ port, requests: 10_000, connections: 50, keys: 100 }, ['INCR', 'counter:__rand_int__']);
  const send = await connect(port);
  process.kill(server.pids[2], 'SIGSTOP');
  const begin = nowSeconds();
  const errors = await send(Array.from({ length: 100 }, (_, i) => ['INCR', `new:${i}`]));
  const figures = { s: nowSeconds() - begin, errors: errors.length };
  process.kill(server.pids[2], 'SIGCONT');
  return figures;
}

async function recovery(options) {
  await printHeading(options);
  const server = await start('torc3', options);
  new Table().add({ until: '100 INCRs are answered while a node is suspended' }, await suspend(server)).print();
}

module.exports = {
  latency: {
    about: 'the latency of GETs and SETs at steady rates, after a warm-up at full speed',
    run: latency,
    options: {
      servers: ['redis', 'torc3'], rates: [5000, 10_000, 20_000], seconds: 20, requests: 600_000, keys: 100_000,
      bytes: 100, rounds: 1, former: '', 'redis-args': '', samples: '',
    },
  },
  'small-change': {
    about: 'the time in which a fourth node joins a cluster with one key, and leaves it',
    run: smallChange,
    options: { rounds: 3 },
  },
  recovery: {
    about: 'the wait of ordered commands while a node is suspended',
    run: recovery,
    options: {},
  },
};
