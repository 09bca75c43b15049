// What clients notice of each kind of background work, on warm nodes.
'use strict';
const fs = require('node:fs');
const { Cluster, FOUNDERS, LONG } = require('./cluster');
const { fill, key, load } = require('./load');
const { Probe } = require('./probe');
const { attempt, background, cpuMicros, nowSeconds, sleep, sum, until } = require('./processes');
const { REAPED, freePorts, printHeading } = require('./servers');

/** The keys and elements at a size of 100 %. */
const COUNTS = { stored: 300_000, expiring: 1_000_000, elements: 300_000, missed: 100_000,
  reaped: 100_000, warming: 20_000 };
/** The grace counts from the write. So with these flags, reaping would take half of the time of an expiry. */
const REAPING_FLAGS = ['request.max-timeout=5s', 'clock.max-skew=1s', 'reaping.grace=30s', 'reaping.interval=2s']
  .flatMap(setting => ['--set', setting]);
const VALUE = 'x'.repeat(100);
const FIELDS_IN_A_WRITE = 20;
const LOAD_PARTS = 20;
/** The load of the expiring keys may take this many times as long as its first part predicts. */
const LOAD_MARGIN = 1.3;
/** A node needs some milliseconds for its metrics, so frequent requests for them would show in the p99. */
const SELDOM = { ...LONG, everySeconds: 1 };

const total = async (cluster, name) => sum(await Promise.all(FOUNDERS.map(index => cluster.metric(index, name))));
const keysOf = (cluster, index) => cluster.metric(index, 'torc_keys');

async function busy({ probe, options }) {
  for (const count of options.loops) {
    const loops = Array.from({ length: count }, () => background('busy', ['sh', '-c', 'while :; do :; done']));
    await probe.measure(`busy loops: ${count}`, () => sleep(options.seconds));
    loops.forEach(loop => Object.assign(loop, { mayEnd: true }).kill());
  }
}

/** Returns a function that measures the cores that the storage threads use in the next second. */
function shardMeter({ pids }) {
  const isShard = task => {
    try {
      return fs.readFileSync(`/proc/${task}/comm`, 'latin1').startsWith('torc-shard');
    } catch {
      return false;
    }
  };
  const shards = pids.flatMap(pid => fs.readdirSync(`/proc/${pid}/task`).map(id => `${pid}/task/${id}`))
    .filter(isShard);
  return async () => {
    const before = cpuMicros(shards);
    await sleep(1);
    return (cpuMicros(shards) - before) / 1e6;
  };
}

/** No metric counts the dropped elements. So the sweep has ended when the storage threads are as calm as before. */
async function sweep({ cluster, probe, counts }) {
  const shardCores = shardMeter(cluster);
  const calmCores = 1.5 * await shardCores() + 0.02;
  const untilCalm = () => until('the shards are calm', async () => await shardCores() <= calmCores,
    { everySeconds: 0 });
  await load({ ...cluster, ports: cluster.ports.slice(0, 1) }, Math.ceil(counts.elements / FIELDS_IN_A_WRITE), i =>
    ['HSET', 'large', ...Array.from({ length: FIELDS_IN_A_WRITE }, (_, field) => [`${i}:${field}`, 'value']).flat()]);
  await untilCalm();
  await probe.measure('sweep', async () => {
    await load(cluster, 1, () => ['DEL', 'large']);
    await untilCalm();
    return { records: counts.elements };
  });
}

/** The third node is suspended and not restarted, so it stays warm. Hints and anti-entropy bring it the keys. */
async function repair({ cluster, probe, counts }) {
  process.kill(cluster.pid(2), 'SIGSTOP');
  try {
    await cluster.untilInfo(0, /name=n3,.*state=down/);
    await load({ ...cluster, ports: cluster.ports.slice(0, 2) }, counts.missed, i => ['SET', key('missed', i), VALUE]);
  } finally {
    process.kill(cluster.pid(2), 'SIGCONT');
  }
  const keys = await keysOf(cluster, 0);
  await probe.measure('repair', async () => {
    await until('the node has all keys', async () => await keysOf(cluster, 2) >= keys, SELDOM);
    await Promise.all([0, 1].map(index => cluster.untilInfo(index, /hints_pending:0/)));
    return { records: counts.missed };
  });
}

/** In the first round, Java compiles the code of moves on the founders. */
async function joinAndLeave({ cluster, probe, options }) {
  for (let round = 1; round <= options.rounds; round++) {
    cluster.start(3, ['join', cluster.address(0)]);
    await probe.measure(`start of Java ${round}`, () => cluster.untilStarted(3));
    await probe.measure(`join ${round}`, async () => {
      await cluster.untilMoved();
      return { records: await keysOf(cluster, 3) };
    });
    await probe.warmUp(options.warmSeconds / 3);
    await probe.measure(`leave ${round}`, () => cluster.leave(3));
  }
}

async function refill({ cluster, probe }) {
  await cluster.loseDisk(2);
  cluster.start(2);
  await probe.measure('kill -9 and start of Java', () => cluster.untilStarted(2));
  await probe.measure('refill', async () => {
    await cluster.untilRefilled(2);
    return { records: await keysOf(cluster, 2) };
  });
}

/** Returns when the keys expire. If the load is much slower than predicted, they are fewer. */
async function loadExpiring({ cluster, counts }) {
  const part = Math.ceil(counts.expiring / LOAD_PARTS);
  const begin = Date.now();
  await load(cluster, part, i => ['SET', key('lasting', i), VALUE, 'EX', 86_400]);
  const partMillis = Date.now() - begin;
  const lasting = Number(await cluster.ask(0, 'DBSIZE'));
  const atMillis = Date.now() + Math.ceil(LOAD_MARGIN * LOAD_PARTS * partMillis) + 2000;
  let records = 0;
  for (; records < counts.expiring && Date.now() + 2 * partMillis < atMillis; records += part) {
    await load(cluster, part, i => ['SET', key('expiring', records + i), VALUE, 'PXAT', atMillis]);
  }
  await sleep(Math.max(0, atMillis - Date.now()) / 1000);
  return { lasting, records };
}

async function expiry(scene) {
  const { cluster, probe } = scene;
  const { lasting, records } = await loadExpiring(scene);
  await probe.measure('expiry', async () => {
    for (const index of FOUNDERS) {
      await until('the keys are gone', async () => parseInt(await cluster.ask(index, 'DBSIZE')) <= lasting, SELDOM);
    }
    return { records };
  });
}

async function reaping({ cluster, probe, counts, options }) {
  await load(cluster, counts.reaped, i => ['SET', key('reaped', i), VALUE, 'EX', 1]);
  let before;
  await until('reaping begins', async () => (before = await total(cluster, REAPED)) > counts.warming + 1,
    { everySeconds: 1 });
  await probe.measure('reaping', async () => {
    await sleep(options.seconds);
    return { records: await total(cluster, REAPED) - before };
  });
}

/** They run in this order. The load of the expiring keys warms the refilled node. */
const PHASES = {
  nothing: ({ probe, options }) => probe.measure('nothing', () => sleep(options.seconds)),
  busy, sweep, repair, 'join-leave': joinAndLeave, refill, expiry, reaping,
};

async function measure(tests, flags, ports, options) {
  const counts = Object.fromEntries(
    Object.entries(COUNTS).map(([name, all]) => [name, Math.ceil(all * options.size / 100)]));
  const cluster = await new Cluster(ports, options, { flags, polling: SELDOM }).up();
  const warmAt = nowSeconds() + options.warmSeconds;
  // With these keys, Java compiles the code of expiry and reaping.
  await load(cluster, counts.warming, i => ['SET', key('warming', i), VALUE, 'EX', 1]);
  await fill(cluster, counts.stored, VALUE.length);
  const probe = await Probe.start(cluster, counts.stored, options);
  await probe.warmUp(Math.max(options.warmSeconds / 3, warmAt - nowSeconds()));
  for (const name of Object.keys(PHASES).filter(each => tests.includes(each))) {
    await attempt(() => PHASES[name]({ cluster, probe, counts, options }));
  }
  await probe.end();
  probe.table.print();
  await cluster.down();
  fs.rmSync(cluster.directory, { recursive: true });
}

async function run(options) {
  await printHeading(options);
  const ports = await freePorts(options, 4);
  const withDefaults = options.tests.filter(test => test !== 'reaping');
  if (withDefaults.length > 0) {
    await measure(withDefaults, [], ports, options);
  }
  if (options.tests.includes('reaping')) {
    await measure(['reaping'], REAPING_FLAGS, ports, options);
  }
}

module.exports = {
  background: {
    about: 'the latency of three nodes beside expiry, reaping, a sweep, a repair, a refill, a join and a leave',
    tests: Object.keys(PHASES),
    options: {
      tests: Object.keys(PHASES), size: 100, rate: 300, seconds: 10, 'warm-seconds': 50, loops: [1, 3, 8], rounds: 2,
      samples: '',
    },
    run,
  },
};
