// The benchmarks whose clients send as fast as the server answers.
'use strict';
const fs = require('node:fs');
const http = require('node:http');
const { fill, findClients, fullSpeed, key, load, withCpu, workload } = require('./load');
const { Failure, memoryMib, nowSeconds, output, until, work } = require('./processes');
const { PATIENT, SERVERS, TLS_ABOVE, TORC, ask, printHeading, start, startAll } = require('./servers');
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
  'large-data': {
    about: 'GETs, memory, disk and the start of one node with few and with many keys',
    run: largeData,
    options: {
      keys: [1_000_000, 50_000_000], pipelines: [1, 16], rounds: 1, 'warm-ups': 2, requests: 300_000, connections: 50,
    },
  },
};
