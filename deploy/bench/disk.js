// The benchmarks in which the data exceeds the caches, or passes through the disk for a long time.
'use strict';
const crypto = require('node:crypto');
const fs = require('node:fs');
const path = require('node:path');
const { connect, fill, fullSpeed, key, load, settle, steadyLoad } = require('./load');
const { Failure, cpuMicros, memoryMib, nowSeconds, output, sleep, sum, until, work } = require('./processes');
const { PATIENT, REAPED, metric, printHeading, start, startAll } = require('./servers');
const { Table } = require('./table');

const MIB = 2 ** 20;
const settings = (...all) => all.flatMap(setting => ['--set', setting]);
const total = async (server, name) => sum(await Promise.all(server.ports.map(port => metric(port, name))));

// slow-disk

/** Brings the files into the system's cache. The added delay is then the only time that a read waits for. */
const readFiles = server => output(['bash', '-c', 'find "$0" -name "*.sst" -exec cat {} + >/dev/null || true',
  work(server.name)]);

/** One connection without a pipeline has one read at a time. So it shows what one reader can do. */
async function slowDisk(options) {
  const [library, delay] = [work('slow-reads.so'), work('slow-reads')];
  await output(['gcc', '-O2', '-shared', '-fPIC', '-o', library, path.join(__dirname, 'slow-reads.c')]);
  fs.writeFileSync(delay, Uint32Array.of(0));
  Object.assign(process.env, { LD_PRELOAD: library, SLOW_READS: delay });
  const servers = await startAll(options, {
    torc: [...PATIENT, ...settings(`engine.block-cache=${options.cache}MiB`, 'engine.hot-records=4MiB')],
    kvrocks: ['--rocksdb.block_cache_size', options.cache],
  });
  delete process.env.LD_PRELOAD;
  await Promise.all(servers.map(server => fill(server, options.keys, 100)));
  for (const server of servers) {
    await settle(server);
  }
  const table = new Table();
  const loads = [[1, 1], ...options.pipelines.map(pipeline => [options.connections, pipeline])];
  for (const micros of options.micros) {
    fs.writeFileSync(delay, Uint32Array.of(micros), { flag: 'r+' });
    for (const [connections, pipeline] of loads.slice(micros > 0 ? 0 : 1)) {
      for (const server of servers) {
        const gets = requests => fullSpeed(server, { ...options, connections, pipeline, requests }, ['-t', 'get']);
        await readFiles(server);
        let figures = await gets(5000);
        for (let runs = server.name === 'kvrocks' || connections === 1 ? 0 : options.warmUps; runs >= 0; runs--) {
          figures = await gets(options.seconds * figures['ops/s']);
        }
        table.add({ 'µs for a read': micros, connections, pipeline, server: server.name }, figures);
        console.error(server.name, micros, connections, pipeline, JSON.stringify(figures));
      }
    }
  }
  table.compare('ops/s', 'one reader', () => ({ connections: 1, pipeline: 1 }))
    .compare('CPU µs', 'kvrocks', () => ({ server: 'kvrocks' }))
    .compare('ops/s', 'former', ({ server }) => ({ server: server.replace('torc', 'former') })).print();
}

// large-values

const writtenBytes = pid => Number(fs.readFileSync(`/proc/${pid}/io`, 'latin1').match(/^write_bytes: (\d+)/m)[1]);

/** Each key is written four times on average. The count ends when the node has stopped writing. */
async function largeValues(options) {
  await printHeading(options);
  const table = new Table();
  for (const bytes of options.sizes) {
    const server = await start('torc1', options, { torc: PATIENT });
    const [pid] = server.pids;
    const writes = Math.ceil(options.mib * MIB / bytes);
    const text = crypto.randomBytes(bytes + MIB).toString('base64');
    const send = await connect(server.ports[0]);
    const before = writtenBytes(pid);
    for (let i = 0; i < writes; i++) {
      const from = crypto.randomInt(MIB);
      const command = ['SET', key('key', crypto.randomInt(Math.ceil(writes / 4))), text.slice(from, from + bytes)];
      await until('the node takes the value', async () => (await send([command])).length === 0);
    }
    let last = 0;
    await until('the node is idle', () => -last + (last = writtenBytes(pid)) < MIB, { everySeconds: 2 });
    table.add({ bytes }, {
      'bytes written for each': (last - before) / (writes * bytes),
      'disk for each live byte': await total(server, 'torc_disk_used_bytes') / (await total(server, 'torc_keys') * bytes),
    });
    send.close();
    await server.down();
    fs.rmSync(work(server.name), { recursive: true });
  }
  table.print();
}

// soak

/** The shortest times that the settings allow together. A tombstone can go about half a minute after its write. */
const SHORT_GRACE = settings('request.max-timeout=5s', 'clock.max-skew=1s', 'reaping.grace=17s', 'reaping.interval=2s');
/** The commands that leave one tombstone. */
const DELETIONS = {
  cache: i => [['SET', key('cached', i), 'x'.repeat(100), 'EX', 2]],
  queue: i => [['RPUSH', key('queue', i % 4), 'x'.repeat(100)], ['LTRIM', key('queue', i % 4), 1, -1]],
};

/** Returns how many tombstones the clients have caused. */
async function deleteAt(server, test, first, rate, seconds) {
  const begin = nowSeconds();
  let count = 0;
  await Promise.all([...server.ports, ...server.ports].map(async port => {
    const send = await connect(port);
    while (nowSeconds() < begin + seconds) {
      const from = first + (count += 50);
      await sleep(Math.max(0, begin + count / rate - nowSeconds()));
      const errors = await send(Array.from({ length: 50 }, (_, i) => DELETIONS[test](from + i)).flat());
      if (errors.length > 0) {
        throw new Failure(`${server.name} refuses ${errors[0].command[0]}: ${errors[0].reply}`);
      }
    }
    send.close();
  }));
  return count;
}

async function soak(options) {
  const others = { keys: 1000, bytes: 100 };
  const [server] = await startAll(options, { torc: SHORT_GRACE });
  await load(server, others.keys, i => ['SET', key('key', i), 'x']);
  await load(server, 400, i => DELETIONS.queue(i)[0]);
  const probe = await steadyLoad(server.ports, others);
  const reapedSoFar = () => total(server, REAPED);
  const periods = [];
  let deleted = 0;
  for (const test of options.tests) {
    for (let round = 1; round <= options.rounds; round++) {
      const labels = { test, 'until s': round * options.seconds };
      probe.phase(100, JSON.stringify(labels));
      const [begin, before, cpu] = [nowSeconds(), await reapedSoFar(), cpuMicros(server.pids)];
      const count = await deleteAt(server, test, deleted, options.deletions || Infinity, options.seconds);
      const [seconds, reaped] = [nowSeconds() - begin, await reapedSoFar()];
      deleted += count;
      periods.push([labels, {
        'deleted/s': count / seconds, 'reaped/s': (reaped - before) / seconds, 'records left': deleted - reaped,
        cores: (cpuMicros(server.pids) - cpu) / 1e6 / seconds,
        'disk MiB': await total(server, 'torc_disk_used_bytes') / MIB, 'memory MiB': memoryMib(server.pids, 'VmRSS'),
      }]);
      console.error(JSON.stringify(periods.at(-1)));
    }
  }
  const latencies = await probe.end();
  const p99 = labels => Math.max(...latencies.filter(({ name }) => name === JSON.stringify(labels))
    .map(({ figures }) => figures['p99 ms']));
  periods.reduce((table, [labels, figures]) => table.add(labels, { ...figures, 'p99 ms': p99(labels) }), new Table())
    .print();
}

// down-member

/** Each phase ends when reaping has stood still for some rounds. */
async function downMember(options) {
  await printHeading(options);
  const server = await start('torc8', options, { torc: SHORT_GRACE });
  const live = { ...server, ports: server.ports.slice(0, -1) };
  const table = new Table();
  let before = 0;
  const phase = async (name, prefix) => {
    await load(live, prefix ? options.keys : 0, i => ['SET', key(prefix, i), 'x', 'EX', 1]);
    await until('reaping begins', async () => await total(live, REAPED) > before);
    let reaped;
    await until('reaping ends', async () => reaped === (reaped = await total(live, REAPED)), { everySeconds: 8 });
    table.add({ phase: name }, { reaped: reaped - before, 'of the keys': (reaped - before) / options.keys });
    before = reaped;
  };
  // Each node must have seen all others without hints.
  await sleep(15);
  await server.kill(live.ports.length);
  await phase('one of eight nodes is down', 'expiring');
  await server.up();
  live.ports = server.ports;
  await phase('it is back');
  table.print();
}

module.exports = {
  'down-member': {
    about: 'the tombstones that eight nodes reap while one of them is down',
    run: downMember,
    options: { keys: 5000 },
  },
  'slow-disk': {
    about: 'GETs that miss the caches of one node, whose disk needs time for each read',
    run: slowDisk,
    servers: ['kvrocks', 'torc1', 'former1'],
    options: {
      servers: ['kvrocks', 'torc1'], keys: 50_000_000, cache: 256, micros: [0, 200], pipelines: [16, 1], connections: 50,
      seconds: 4, 'warm-ups': 3, former: '',
    },
  },
  'large-values': {
    about: 'the bytes that one node writes to its disk for each byte of a large value',
    run: largeValues,
    options: { sizes: [16_384, 100_000, 1_000_000, 10_000_000], mib: 2000 },
  },
  soak: {
    about: 'tombstones, disk, memory and latency while keys expire or a queue runs, with a short grace',
    run: soak,
    tests: Object.keys(DELETIONS),
    servers: ['torc1', 'torc3', 'former1', 'former3'],
    options: { servers: ['torc3'], tests: ['cache'], deletions: 0, rounds: 10, seconds: 30, former: '' },
  },
};
