// The benchmarks that measure how long requests wait: at steady rates, and while the cluster has other work.
'use strict';
const fs = require('node:fs');
const { connect, fill, fullSpeed, key, load, redisBenchmark, steadyLoad } = require('./load');
const { Failure, nowSeconds, sleep, sum, until, work } = require('./processes');
const { PATIENT, PinnedCluster, ask, metric, printHeading, start, startAll } = require('./servers');
const { Table } = require('./table');

const P99 = 'p99 ms';
const MIB = 2 ** 20;
/** A warm-up has this many times the rate, because Java compiles code after a number of calls. */
const WARMING = 5;
const LONG = { limitSeconds: 86_400 };

/** Steady loads with common phases. Each load has its labels in the table. */
class Phases {
  #loads = [];
  #names = [];

  constructor(options) {
    this.options = options;
  }

  async addLoad(labels, ports, size, pinning) {
    this.#loads.push({ labels, load: await steadyLoad(ports, size, pinning) });
    return this;
  }

  /** A phase without a name is not reported. */
  begin(name, rate = this.options.rate) {
    if (name) {
      console.error(name);
      this.#names.push(name);
    }
    this.#loads.forEach(each => each.load.phase(rate, name));
  }

  async hold(name, rate) {
    this.begin(name, rate);
    await sleep(this.options.seconds);
  }

  /** The labels of the phase before a row. */
  previous = row => ({ phase: this.#names[this.#names.indexOf(row.phase) - 1] });

  async end(table = new Table()) {
    const reports = await Promise.all(this.#loads.map(each => each.load.end()));
    reports.forEach((report, i) => report.forEach(
      ({ name, command, figures }) => table.add({ ...this.#loads[i].labels, phase: name, command }, figures)));
    return table;
  }
}

const untilCaughtUp = port => until('the node has caught up',
  async () => (await ask(port, 'INFO', 'torc')).includes('catching_up:no'), LONG);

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
    const phases = await new Phases(options).addLoad({ server: server.name }, server.ports, options);
    for (const rate of options.rates) {
      phases.begin('', rate);
      await sleep(options.seconds / 2);
      for (let round = 1; round <= options.rounds; round++) {
        await phases.hold(`${rate} a second${options.rounds > 1 ? `, run ${round}` : ''}`, rate);
      }
    }
    await phases.end(table);
  }
  highest.print();
  table.print();
}

// expiry

async function expiry(options) {
  const { keys, seconds, loadSeconds } = options;
  const others = { ...options, keys: 10_000, bytes: 100 };
  await printHeading(options);
  const server = await start('torc3', options, { torc: PATIENT });
  await fill(server, others.keys, others.bytes);
  const phases = await new Phases(options).addLoad({}, server.ports, others);
  const at = Math.ceil(Date.now() / 1000 + loadSeconds + seconds);
  const value = 'x'.repeat(others.bytes);
  // In a cluster that has run for some time, Java has compiled the code that removes keys.
  await load(server, Math.floor(keys / 10), i => ['SET', key('early', i), value, 'EX', 1]);
  await load(server, keys, i => ['SET', key('expiring', i), value, 'EXAT', at]);
  const spareSeconds = at - Date.now() / 1000;
  if (spareSeconds < seconds / 2) {
    throw new Failure(`--load-seconds = ${loadSeconds} is too short; loading the keys took `
      + `${Math.ceil(loadSeconds + seconds - spareSeconds)} s`);
  }
  phases.begin('before');
  await sleep(spareSeconds);
  for (const i of [0, 1, 2]) {
    await phases.hold(`${+(i * seconds).toFixed(1)} to ${+((i + 1) * seconds).toFixed(1)} s after`);
  }
  (await phases.end()).compare(P99, 'before', () => ({ phase: 'before' })).print();
  const left = await ask(server.ports[0], 'DBSIZE') - others.keys;
  new Table().add({ server: server.name }, { 'keys not yet removed': left }).print();
}

// repair

/** The load goes through two nodes. In the first repair, Java compiles the code for repairs on these nodes. */
async function repair(options) {
  await printHeading(options);
  const cluster = await PinnedCluster.found('torc3', options, [], true);
  const third = cluster.ports[2];
  await fill(cluster, options.keys, options.bytes);
  const phases = await new Phases(options).addLoad({}, cluster.ports.slice(0, 2), options, cluster.onRest);
  await phases.hold('', WARMING * options.rate);
  await phases.hold('', WARMING * options.rate);
  await phases.hold('');
  await phases.hold('before');
  phases.begin('');
  await cluster.kill(2);
  cluster.startFounder(2, true);
  await untilCaughtUp(third);
  await phases.hold('restarted with its disk');
  for (const [name, then] of [['first repair', ''], ['second repair', 'after']]) {
    phases.begin('');
    await cluster.kill(2);
    cluster.removeDisk(2);
    cluster.startFounder(2, true);
    await until('the node catches up', async () => /catching_up:(?!no)/.test(await ask(third, 'INFO', 'torc')));
    phases.begin(name);
    await untilCaughtUp(third);
    await phases.hold(then);
  }
  const table = await phases.end();
  ['before', 'after'].forEach(phase => table.compare(P99, phase, () => ({ phase })));
  table.print();
}

// topology and replace

/**
 * A cluster whose nodes change. A second cluster has the same load and does not change. Its latency shows what requests
 * lose only because the first cluster uses the same cores and the same disk.
 */
class Changes {
  moves = new Table();
  #counts = [];

  /** The load goes through so many of the three nodes. */
  static async begin(options, nodes) {
    await printHeading(options);
    const phases = new Phases(options);
    const found = async (name, size, count) => {
      const cluster = await PinnedCluster.found(name, options,
        ['--set', `topology.max-bytes-per-second=${options.pace ? `${options.pace}MiB` : 'auto'}`]);
      await fill(cluster, size.keys, size.bytes);
      await phases.addLoad({ cluster: name }, cluster.ports.slice(0, count), size, cluster.onRest);
      return cluster;
    };
    const changes = Object.assign(new Changes(), { options, phases, cluster: await found('changing', options, nodes) });
    if (options.controlKeys > 0) {
      await found('control', { keys: options.controlKeys, bytes: options.bytes }, 3);
    }
    await phases.hold('', WARMING * options.rate);
    await changes.#count([0, 1, 2]);
    await phases.hold('');
    await phases.hold('three nodes');
    return changes;
  }

  get seed() {
    return `127.0.0.1:${this.cluster.ports[0]}`;
  }

  #metrics(members, name) {
    return Promise.all(members.map(index => metric(this.cluster.allPorts[index], name)));
  }

  /** Returns how many keys are new on the members since the last count, and how many records they have received. */
  async #count(members) {
    const keys = await this.#metrics(members, 'torc_keys');
    const received = await this.#metrics(members, 'torc_catchup_records_total');
    const before = members.map(index => this.#counts[index] ?? { keys: 0, received: 0 });
    this.#counts = [];
    members.forEach((index, i) => this.#counts[index] = { keys: keys[i], received: received[i] });
    return {
      fresh: sum(before.map((count, i) => Math.max(0, keys[i] - count.keys))),
      moved: sum(before.map((count, i) => received[i] - count.received)),
    };
  }

  /** The phase `name` lasts until the members hold their slots and three copies of each key. `then` follows it. */
  async change(name, members, then, act) {
    const begin = nowSeconds();
    this.phases.begin(name);
    await act();
    // The metrics come last, because a node needs some milliseconds for them.
    await until('the slots have moved', async () => new RegExp(`, ${members.length} members.*all slots are where`, 's')
      .test(await ask(this.cluster.ports[0], 'KV.TOPOLOGY'))
      && sum(await this.#metrics(members, 'torc_keys').catch(() => [])) === 3 * this.options.keys,
    { ...LONG, everySeconds: 1 });
    const seconds = nowSeconds() - begin;
    await this.phases.hold(then);
    this.phases.begin('');
    const { fresh, moved } = await this.#count(members);
    this.moves.add({ phase: name }, {
      s: seconds, 'records new on a node': fresh, 'records moved': moved, '× new': moved / fresh,
      'values MiB/s': moved * this.options.bytes / MIB / seconds,
      'disk of n1 MiB': await metric(this.cluster.ports[0], 'torc_disk_used_bytes') / MIB,
    });
  }

  async end() {
    (await this.phases.end()).compare(P99, 'phase before', this.phases.previous)
      .compare(P99, 'control', () => ({ cluster: 'control' })).print();
    this.moves.print();
  }
}

/** In the first round, Java compiles the code that moves slots. */
async function topology(options) {
  const changes = await Changes.begin(options, 3);
  const { cluster } = changes;
  for (let round = 1; round <= options.rounds; round++) {
    await changes.change(`two join, round ${round}`, [0, 1, 2, 3, 4], `five nodes, round ${round}`,
      () => [3, 4].forEach(index => cluster.start(index, ['join', changes.seed], true)));
    await changes.change(`two leave, round ${round}`, [0, 1, 2], `three nodes, round ${round}`, async () => {
      for (const index of [3, 4]) {
        cluster.nodes[index].mayEnd = true;
        await ask(cluster.ports[0], 'KV.TOPOLOGY', 'LEAVE', `n${index + 1}`);
      }
    });
    for (const index of [3, 4]) {
      await cluster.nodes[index].ended;
      cluster.removeDisk(index);
    }
  }
  await changes.end();
}

async function replace(options) {
  const changes = await Changes.begin(options, 2);
  const { cluster } = changes;
  changes.phases.begin('one is killed');
  await cluster.kill(2);
  cluster.removeDisk(2);
  await until('n3 is down', async () => /name=n3,.*state=down/.test(await ask(cluster.ports[0], 'INFO', 'torc')));
  await changes.change('it is replaced', [0, 1, 3], 'three again',
    () => cluster.start(3, ['replace', 'n3', changes.seed], true));
  await changes.end();
}

// small-change

/** A join counts from when the cluster has accepted the node, because the start of Java is no part of it. */
async function smallChange(options) {
  await printHeading(options);
  const cluster = await PinnedCluster.found('torc3', { ...options, newCore: 'all' }, []);
  await fill(cluster, 1, 100);
  const send = await connect(cluster.ports[0]);
  const untilIt = async pattern => {
    await until(`the topology matches ${pattern}`, async () => pattern.test(await ask(cluster.ports[0], 'KV.TOPOLOGY')),
      { everySeconds: 0.2 });
    return nowSeconds();
  };
  const table = new Table();
  for (let round = 1; round <= options.rounds; round++) {
    const started = nowSeconds();
    cluster.start(3, ['join', `127.0.0.1:${cluster.ports[0]}`], true);
    const accepted = await untilIt(/, 4 members/);
    const joined = await untilIt(/, 4 members.*all slots are where/s);
    cluster.nodes[3].mayEnd = true;
    await send([['KV.TOPOLOGY', 'LEAVE', 'n4']]);
    const left = await untilIt(/, 3 members.*all slots are where/s);
    table.add({ round }, { 'start s': accepted - started, 'join s': joined - accepted, 'leave s': left - joined });
    await cluster.nodes[3].ended;
    cluster.removeDisk(3);
  }
  send.close();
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

async function loseDisk(server, { keys, bytes, pace }) {
  await server.kill(2);
  fs.rmSync(work(server.name, 'n3'), { recursive: true });
  await server.up();
  const begin = nowSeconds();
  await untilCaughtUp(server.ports[2]);
  return { s: nowSeconds() - begin, 'at the pace s': keys * (bytes + 80) / pace / MIB };
}

async function recovery(options) {
  await printHeading(options);
  const server = await start('torc3', options,
    { torc: ['--set', `antientropy.max-bytes-per-second=${options.pace}MiB`] });
  await fill(server, options.keys, options.bytes);
  new Table().add({ until: '100 INCRs are answered while a node is suspended' }, await suspend(server))
    .add({ until: 'a node without its disk has caught up' }, await loseDisk(server, options)).print();
}

const steady = { rate: 300, seconds: 30, samples: '' };
const changing = { ...steady, pace: 0, 'control-keys': 100_000, 'new-core': 'last' };

module.exports = {
  latency: {
    about: 'the latency of GETs and SETs at steady rates, after a warm-up at full speed',
    run: latency,
    options: {
      servers: ['redis', 'torc3'], rates: [5000, 10_000, 20_000], seconds: 20, requests: 600_000, keys: 100_000,
      bytes: 100, rounds: 1, former: '', 'redis-args': '', samples: '',
    },
  },
  expiry: {
    about: 'the latency of three nodes while many keys expire in the same second',
    run: expiry,
    options: { keys: 1_000_000, 'load-seconds': 120, ...steady, seconds: 20 },
  },
  repair: {
    about: 'the latency of two nodes while the third one restarts, and twice catches up without its disk',
    run: repair,
    options: { keys: 200_000, bytes: 1000, ...steady, 'new-core': 'last' },
  },
  topology: {
    about: 'the latency of three nodes while two more join and leave, and the records that move',
    run: topology,
    options: { keys: 1_000_000, bytes: 100, rounds: 2, ...changing },
  },
  replace: {
    about: 'the latency of two nodes while a new node replaces the third one, and the rate of the move',
    run: replace,
    options: { keys: 2_500_000, bytes: 4000, ...changing },
  },
  'small-change': {
    about: 'the time in which a fourth node joins a cluster with one key, and leaves it',
    run: smallChange,
    options: { rounds: 3 },
  },
  recovery: {
    about: 'the wait of ordered commands while a node is suspended, and the time to catch up without a disk',
    run: recovery,
    options: { keys: 100_000, bytes: 1000, pace: 8 },
  },
};
