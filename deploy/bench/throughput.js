// The benchmarks whose clients send as fast as the server answers.
'use strict';
const { randomUUID } = require('node:crypto');
const { once } = require('node:events');
const fs = require('node:fs');
const http = require('node:http');
const net = require('node:net');
const { fill, findClients, fullSpeed, jdk, key, load, redisBenchmark, withCpu, workload } = require('./load');
const { Failure, memoryMib, nowSeconds, output, sum, until, work } = require('./processes');
const { PATIENT, SERVERS, TLS_ABOVE, TORC, ask, metric, printHeading, start, startAll } = require('./servers');
const { Table, inRounds } = require('./table');

const CPU = 'CPU µs';
const VALUE = 'x'.repeat(100);
const RANDOM = '__rand_int__';
const COUNTERS = 100_000;
const beside = server => () => ({ server });
const formerRelease = ({ server }) => ({ server: server.replace('torc', 'former') });

/** All combinations of the values of some lists. The last list varies fastest. */
const combinations = (...lists) =>
  lists.reduce((all, list) => all.flatMap(some => list.map(one => [...some, one])), [[]]);

/** A pipeline is faster, so it gets more requests. A warm-up has half as many. */
const requestsOf = ({ requests }, pipeline, isWarmUp) => requests * (pipeline > 1 ? 4 : 1) / (isWarmUp ? 2 : 1);

// get-set

/** `ping` shows the cost of sockets and protocol. `connect` opens a connection for each PING. */
const PLAIN = { set: ['set'], get: ['get'], ping: ['ping_mbulk'], connect: ['ping_mbulk', '-k', 0] };

async function tlsFlags(options) {
  if (options.servers.includes('kvrocks')) {
    throw new Failure('--servers = kvrocks is not allowed with --tls; allowed: redis and nodes of Torc', 2);
  }
  await output([TORC, 'certificates', '--out', work('tls'), 'localhost,127.0.0.1']);
  // The machine's settings for OpenSSL could name slower algorithms than its defaults.
  process.env.OPENSSL_CONF = '/dev/null';
  const [certificate, secret] = [work('tls/localhost.pem'), work('tls/localhost-key.pem')];
  return {
    redis: port => ['--tls-port', port + TLS_ABOVE, '--tls-cert-file', certificate, '--tls-key-file', secret,
      '--tls-ca-cert-file', work('tls/ca.pem'), '--tls-auth-clients', 'no'],
    torc: ['--set', 'tls.port=auto', '--set', `tls.cert-file=${certificate}`, '--set', `tls.key-file=${secret}`],
  };
}

async function getSet(options) {
  if (options.tests.includes('connect') && !options.pipelines.includes(1)) {
    throw new Failure(`--pipelines = ${options.pipelines} is not allowed for connect; allowed: a list with 1`, 2);
  }
  const servers = await startAll(options, options.tls ? await tlsFlags(options) : {});
  const table = new Table();
  for (const bytes of options.bytes) {
    for (const server of servers) {
      await fill(server, options.keys, bytes);
    }
    const runs = combinations(options.pipelines, options.tests, servers, options.tls ? ['no', 'yes'] : [undefined])
      .filter(([pipeline, test]) => test !== 'connect' || pipeline === 1 && bytes === options.bytes[0]);
    await inRounds(table, options, async (results, isWarmUp) => {
      for (const [pipeline, test, server, TLS] of runs) {
        const requests = requestsOf(options, pipeline, isWarmUp) / (test === 'connect' ? 10 : 1);
        const port = server.ports[0] + (TLS === 'yes' ? TLS_ABOVE : 0);
        results.add({ bytes, test, pipeline, server: server.name, ...TLS && { TLS } },
          await fullSpeed(server, { ...options, port, pipeline, requests },
            [...TLS === 'yes' ? ['--tls', '--cacert', work('tls/ca.pem')] : [], '-d', bytes, '-t', ...PLAIN[test]]));
      }
    });
  }
  const added = row => row.TLS === 'yes' ? table.figure(row, CPU) - table.figure({ ...row, TLS: 'no' }, CPU) : NaN;
  table.compare(CPU, 'redis', beside('redis')).compare(CPU, 'former', formerRelease)
    .derive(CPU, 'TLS adds µs', added).compare('TLS adds µs', 'redis', beside('redis')).print();
}

// types

/** Each command, and the plain commands with which it is compared. SADD, ZADD and LPUSH mostly add, as setnew does. */
const TYPES = {
  set: [`SET key:${RANDOM} ${VALUE}`],
  setnew: [`SET new:${RANDOM}:${RANDOM} ${VALUE}`],
  get: [`GET key:${RANDOM}`],
  incr: [`INCR counter:${RANDOM}`, 'set'],
  del: [`DEL doomed:${RANDOM}`, 'set'],
  hset: [`HSET hash:${RANDOM} field:7 ${VALUE}`, 'set'],
  hget: [`HGET hash:${RANDOM} field:7`, 'get'],
  hgetall: [`HGETALL hash:${RANDOM}`, 'get'],
  sadd: [`SADD set:${RANDOM} member:${RANDOM}`, 'set', 'setnew'],
  zadd: [`ZADD board:${RANDOM} ${RANDOM} member:${RANDOM}`, 'set', 'setnew'],
  zrange: [`ZRANGE top:${RANDOM} 0 9`, 'get'],
  lpush: [`LPUSH queue:${RANDOM} ${VALUE}`, 'set', 'setnew'],
  rpop: [`RPOP queue:${RANDOM}`, 'set'],
};

/** Writes the keys that the tests use. A collection has 20 elements of 100 bytes. */
async function fillTypes(server, { keys, tests }) {
  const twenty = element => Array.from({ length: 20 }, (_, i) => element(i)).flat();
  const writes = [['SET', 'key', VALUE], ['HSET', 'hash', ...twenty(i => [`field:${i}`, VALUE])],
    ['ZADD', 'top', ...twenty(i => [i, VALUE.slice(2) + (i + 10)])], ['LPUSH', 'queue', ...twenty(() => VALUE)]];
  for (const [command, prefix, ...rest] of writes) {
    if (tests.some(test => TYPES[test][0].includes(` ${prefix}:`))) {
      await load(server, keys, i => [command, key(prefix, i), ...rest]);
    }
  }
}

/** PUTs of random keys through the HTTP ports of all members. Each client has one request in flight. */
function etcdPuts(etcd, connections, requests) {
  let left = requests;
  const encoded = text => Buffer.from(text).toString('base64');
  const put = (port, agent) => new Promise((resolve, reject) => {
    http.request({ host: '127.0.0.1', port, agent, method: 'POST', path: '/v3/kv/put' }, answer => answer.resume()
      .on('end', answer.statusCode === 200 ? resolve : () => reject(new Failure(`etcd: ${answer.statusMessage}`))))
      .on('error', reject)
      .end(JSON.stringify({ key: encoded(`key:${Math.floor(Math.random() * COUNTERS)}`), value: encoded(`${left}`) }));
  });
  return withCpu(etcd, () => requests, async () => {
    const begin = nowSeconds();
    await Promise.all(Array.from({ length: connections }, async (_, client) => {
      const agent = new http.Agent({ keepAlive: true });
      while (left-- > 0) {
        await put(etcd.ports[client % etcd.ports.length], agent);
      }
      agent.destroy();
    }));
    return { 'ops/s': requests / (nowSeconds() - begin) };
  });
}

async function runType(server, options, test, pipeline, requests) {
  if (server.name === 'etcd') {
    return etcdPuts(server, options.connections, Math.ceil(requests / 5));
  }
  // With twice as many keys as requests, four of five DELs find their key.
  const keys = { incr: COUNTERS, del: Math.ceil(2 * requests) }[test] ?? options.keys;
  if (test === 'del') {
    await load(server, keys, i => ['SET', key('doomed', i), VALUE]);
  }
  return fullSpeed(server, { ...options, keys, pipeline, requests }, TYPES[test][0].split(' '));
}

async function types(options) {
  if (options.given.has('servers') && options.servers.includes('etcd')
    && !(options.tests.includes('incr') && options.pipelines.includes(1))) {
    throw new Failure('--servers = etcd is not allowed here; allowed: with the test incr and the pipeline 1', 2);
  }
  const servers = await startAll(options, { torc: PATIENT });
  for (const server of servers.filter(each => each.name !== 'etcd')) {
    await fillTypes(server, options);
  }
  const table = await inRounds(new Table(), options, async (results, isWarmUp) => {
    for (const [pipeline, test, server] of combinations(options.pipelines, options.tests, servers)) {
      if (server.name !== 'etcd' || test === 'incr' && pipeline === 1) {
        results.add({ test, pipeline, server: server.name },
          await runType(server, options, test, pipeline, requestsOf(options, pipeline, isWarmUp)));
      }
    }
  });
  ['redis', 'kvrocks', 'etcd'].forEach(name => table.compare(CPU, name, beside(name)));
  table.compare(CPU, 'former', formerRelease);
  ['set', 'setnew', 'get'].forEach(test => table.compare(CPU, test, row => TYPES[row.test].includes(test) && { test }));
  table.print();
}

// workloads

const WORKLOADS = ['bull', 'bullmq', 'stream-group', 'list-queue', 'sliding-window', 'session', 'transfer-of-16',
  'multi-of-10', 'one-client'];

/** Redis and Kvrocks sync each write before its reply, as Torc does for ordered commands. */
async function workloads(options) {
  findClients();
  const servers = await startAll(options,
    { redis: () => ['--appendfsync', 'always'], kvrocks: ['--rocksdb.write_options.sync', 'yes'] });
  const run = (server, test, clients) => withCpu(server, figures => figures['ops/s'] * options.seconds,
    () => workload(server, test, options.seconds, { CLIENTS: clients, ...server.name === 'redis3' && { WAITAOF: 1 } }));
  const table = await inRounds(new Table(), options, async (results, isWarmUp) => {
    for (const [clients, test, server] of combinations(options.connections, options.tests, servers)) {
      if (!isWarmUp || /^(torc|former)/.test(server.name)) {
        results.add({ clients, test, server: server.name }, await run(server, test, clients));
      }
    }
  });
  table.compare('ops/s', 'redis', beside('redis'))
    .compare('ops/s', 'kvrocks', row => row.server !== 'redis' && { server: 'kvrocks' })
    .compare('ops/s', 'torc3', row => row.server === 'torc5' && { server: 'torc3' })
    .compare('ops/s', 'redis3', row => row.server === 'torc3' && { server: 'redis3' })
    .compare('ops/s', 'former', formerRelease).compare(CPU, 'former CPU', formerRelease).print();
}

// hot-keys

/** Each node has a redis-benchmark for the one key, and another one for random keys. Latencies are the greatest. */
async function runHot(server, options, test, percent) {
  const steps = async () => sum(await Promise.all(server.ports.map(port => metric(port, 'torc_storage_steps_total'))));
  const parts = combinations(server.ports, [[percent, 1], [100 - percent, options.keys]].filter(([share]) => share > 0))
    .map(([port, [share, keys]]) => {
      const part = all => Math.max(1, Math.round(all * share / 100 / server.ports.length));
      return { port, keys, requests: part(options.requests), connections: part(options.connections) };
    });
  const requests = sum(parts.map(part => part.requests));
  const before = await steps();
  const figures = await withCpu(server, () => requests, async () => {
    const all = await Promise.all(parts.map(part => redisBenchmark(part, ['-d', options.bytes, '-t', test])));
    const most = column => Math.max(...all.map(each => each[column]));
    const seconds = Math.max(...all.map((each, i) => parts[i].requests / each['ops/s']));
    return { 'ops/s': requests / seconds, 'p50 ms': most('p50 ms'), 'p99 ms': most('p99 ms') };
  });
  return { ...figures, 'steps of the stores': (await steps() - before) / requests };
}

async function hotKeys(options) {
  await printHeading(options);
  const server = await start('torc3', options, { torc: PATIENT });
  await fill(server, options.keys, options.bytes);
  const table = await inRounds(new Table(), options, async results => {
    for (const [test, percent] of combinations(['get', 'set'], [0, options.percent])) {
      results.add({ test, keys: percent ? 'one' : 'many' }, await runHot(server, options, test, percent));
    }
  });
  ['ops/s', CPU].forEach(column => table.compare(column, 'many', () => ({ keys: 'many' })));
  table.print();
}

/** Each of five nodes has a client that reads the same key. */
async function hotReads(options) {
  await printHeading(options);
  const server = await start('torc5', options, { torc: PATIENT });
  await ask(server.ports[0], 'SET', 'hot', VALUE);
  const steps = async () => sum(await Promise.all(server.ports.map(port => metric(port, 'torc_storage_steps_total'))));
  const requests = Math.ceil(options.requests / server.ports.length);
  (await inRounds(new Table(), options, async results => {
    for (const words of ['LEVEL QUORUM', 'LEVEL ONE', 'LEVEL ONE MAXSTALE 100']) {
      const before = await steps();
      const figures = await withCpu(server, () => options.requests, async () => {
        await Promise.all(server.ports.map(port =>
          redisBenchmark({ port, requests, connections: 1, keys: 1 }, ['KV.GET', 'hot', ...words.split(' ')])));
        return {};
      });
      results.add({ 'KV.GET': words },
        { ...figures, 'steps of the stores for 1,000': 1000 * (await steps() - before) / options.requests });
    }
  })).print();
}

// large-data

async function secondsUntilFirstAnswer(server) {
  const begin = nowSeconds();
  await server.up();
  await until('the node has its keys', async () => await ask(server.ports[0], 'STRLEN', key('key', 0)) === '100',
    { everySeconds: 0.05 });
  return nowSeconds() - begin;
}

async function largeData(options) {
  await printHeading(options);
  const [nodes, gets] = [new Table(), new Table()];
  for (const keys of options.keys) {
    const server = await start('torc1', options, { torc: PATIENT });
    await fill(server, keys, VALUE.length);
    await server.down();
    const afterStop = await secondsUntilFirstAnswer(server);
    await inRounds(gets, options, async results => {
      for (const pipeline of options.pipelines) {
        results.add({ keys, pipeline }, await fullSpeed(server, { ...options, keys, pipeline }, ['-t', 'get']));
      }
    });
    const memory = memoryMib(server.pids, 'VmHWM');
    await server.kill(0);
    const afterKill = await secondsUntilFirstAnswer(server);
    nodes.add({ keys }, {
      'disk MiB': parseInt(await output(['du', '-s', '-m', work(server.name)])), 'most memory MiB': memory,
      'start s': afterStop, 'start after kill -9 s': afterKill,
    });
    await server.down();
    fs.rmSync(work(server.name), { recursive: true });
  }
  nodes.print();
  gets.compare(CPU, `${options.keys[0]} keys`, () => ({ keys: options.keys[0] })).print();
}

// strangers

/** Each connection sends the first half of an AUTH. */
async function openStrangers(port, count) {
  const sockets = [];
  while (sockets.length < count) {
    const socket = net.connect(port, '127.0.0.1');
    await once(socket, 'connect').catch(error => {
      throw new Failure(`connection ${sockets.length + 1} of ${count} failed: ${error.code}; check ulimit -Hn`);
    });
    socket.write('*2\r\n$4\r\nAUTH\r\n$64\r\nabc');
    sockets.push(socket);
  }
  return sockets;
}

async function strangers(options) {
  await printHeading(options);
  const password = process.env.TORC_REQUIREPASS = process.env.REDISCLI_AUTH = randomUUID();
  const server = await start('torc1', options, {
    torc: ['client.login-timeout=0', 'client.command-timeout=0', `client.max-clients=${options.strangers + 500}`]
      .flatMap(setting => ['--set', setting]),
  });
  const gets = () => fullSpeed(server, { ...options, keys: 100_000, connections: 50 }, ['-a', password, '-t', 'get']);
  const table = new Table();
  const phase = async name => {
    const figures = await gets();
    await output([await jdk('jcmd'), server.pids[0], 'GC.run']);
    const heap = (await ask(server.ports[0], 'INFO', 'memory')).match(/used_memory_heap:(\d+)/)[1];
    table.add({ phase: name },
      { ...figures, 'heap MiB': heap / 2 ** 20, 'memory MiB': memoryMib(server.pids, 'VmRSS') });
  };
  await gets();
  await phase('before');
  const sockets = await openStrangers(server.ports[0], options.strangers);
  await phase(`${options.strangers} strangers`);
  sockets.forEach(socket => socket.destroy());
  await phase('after');
  table.print();
}

const others = { former: '', 'redis-args': '' };

module.exports = {
  'get-set': {
    about: 'GET and SET beside Redis or a former release, also with TLS',
    run: getSet,
    tests: Object.keys(PLAIN),
    options: {
      servers: ['redis', 'torc1', 'torc3'], tests: ['set', 'get'], bytes: [100, 1024], pipelines: [1, 16], tls: false,
      rounds: 3, 'warm-ups': 1, requests: 100_000, keys: 100_000, connections: 50, ...others,
    },
  },
  types: {
    about: 'commands on each type beside Redis and Kvrocks, and INCR beside a PUT of etcd',
    run: types,
    tests: Object.keys(TYPES),
    servers: [...SERVERS, 'etcd'],
    options: {
      servers: ['redis', 'kvrocks', 'etcd', 'torc1', 'torc3'], tests: Object.keys(TYPES), pipelines: [1, 16],
      rounds: 3, 'warm-ups': 1, requests: 50_000, keys: 5000, connections: 50, ...others,
    },
  },
  workloads: {
    about: 'job queues, a rate limiter, sessions and transactions beside Redis and Kvrocks',
    run: workloads,
    tests: WORKLOADS,
    servers: [...SERVERS, 'redis3'],
    options: {
      servers: ['redis', 'kvrocks', 'torc1', 'torc3', 'torc5'], tests: WORKLOADS, rounds: 3, 'warm-ups': 3, seconds: 4,
      connections: [24], ...others,
    },
  },
  'hot-keys': {
    about: 'load on one key of three nodes, beside the same load on many keys',
    run: hotKeys,
    options: { percent: 90, rounds: 5, 'warm-ups': 2, requests: 100_000, keys: 100_000, bytes: 100, connections: 50 },
  },
  'hot-reads': {
    about: 'the storage steps for reads of one key through five nodes, with and without a bound on the age',
    run: hotReads,
    options: { rounds: 1, 'warm-ups': 1, requests: 30_000 },
  },
  'large-data': {
    about: 'GETs, memory, disk and the start of one node with few and with many keys',
    run: largeData,
    options: {
      keys: [1_000_000, 50_000_000], pipelines: [1, 16], rounds: 1, 'warm-ups': 2, requests: 300_000, connections: 50,
    },
  },
  strangers: {
    about: 'GETs and memory of a node with connections that never log in',
    run: strangers,
    options: { strangers: 10_000, requests: 200_000 },
  },
};
