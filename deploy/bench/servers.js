// Starts the servers of a run on 127.0.0.1, and asks them about their state.
'use strict';
const fs = require('node:fs');
const net = require('node:net');
const path = require('node:path');
const { hostOf } = require('./network');
const { CHECKOUT, CORES, Failure, background, isInstalled, isOurs, nodePids, output, until, work } =
  require('./processes');

const SERVERS = ['redis', 'kvrocks', 'torc1', 'torc3', 'torc5', 'former1', 'former3', 'former5'];
const PROGRAMS = {
  kvrocks: process.env.KVROCKS || 'kvrocks', etcd: process.env.ETCD || 'etcd',
  redis3: process.env.REDIS3 || path.join(CHECKOUT, 'compat-tests/servers/redis/bin/redis-server'),
};
const TORC = path.join(CHECKOUT, 'deploy/torc');
const HTTP_ABOVE = 1000;
const TLS_ABOVE = 4000;
/** A machine under full load may delay a request for longer than the default allows. */
const PATIENT = ['--set', 'request.timeout=30000'];
const REAPED = 'torc_coordination_events_total{event="reaped"}';
const words = text => text?.split(/\s+/).filter(Boolean) ?? [];
let usedPorts = 0;

/** Returns the next ports. No other program may listen there, because the load would reach it. */
async function freePorts(options, count) {
  const ports = Array.from({ length: count }, () => options.portBase + usedPorts++);
  for (const port of ports) {
    await new Promise((resolve, reject) => {
      const probe = net.createServer().listen(port, '127.0.0.1', () => probe.close(resolve));
      probe.on('error', () => reject(new Failure(`port ${port} is in use; choose another --port-base`)));
    });
  }
  return ports;
}

/** The reply to a command; empty if the server does not answer. */
const ask = (port, ...command) => output(['redis-cli', '-h', hostOf(port), '-p', port, ...command]).catch(() => '');

const get = (port, route) => fetch(`http://${hostOf(port)}:${port + HTTP_ABOVE}${route}`);
const isHealthy = async port => (await get(port, '/health')).ok;

const sumOfSeries = (text, name) =>
  [...text.matchAll(new RegExp(`^${name}(?:{.*})? (\\S+)$`, 'gm'))].reduce((sum, line) => sum + +line[1], 0);

/** The sum of all series of a metric of a node. */
const metric = async (port, name) => sumOfSeries(await (await get(port, '/metrics')).text(), name);

/** Several metrics of one moment. One that the node does not return is NaN. */
async function metrics(port, names) {
  const text = await get(port, '/metrics').then(answer => answer.text()).catch(() => '');
  return names.map(name => text.includes(name) ? sumOfSeries(text, name) : NaN);
}

/** Builds Torc if necessary, and prints what the figures depend on. */
async function printHeading(options) {
  const redis = (await output(['redis-server', '--version'])).match(/v=(\S+)/)[1];
  await output([TORC, 'server', '--help'], { shown: true });
  console.log(`${await output([TORC, '--version'])}, Redis ${redis}, ${CORES.length} cores\n${options.summary}`);
}

/** The deploy/torc of a server's checkout. */
function scriptOf(name, { former }) {
  if (!name.startsWith('former')) {
    return TORC;
  } else if (!former || !fs.existsSync(path.resolve(former, 'deploy/torc'))) {
    throw new Failure(`--former = ${former || '(none)'} is not allowed; allowed: a checkout of Torc`, 2);
  }
  return path.resolve(former, 'deploy/torc');
}

/** Nodes as `torc up` of a checkout starts them. So each release chooses their memory as it does for a user. */
class LocalCluster {
  constructor(name, ports, script, flags) {
    Object.assign(this, { name, ports, script, flags });
  }

  /** Starts the nodes that do not run. */
  async up() {
    await output([this.script, 'up', '--detach', '--nodes', this.ports.length, '--base-port', this.ports[0],
      '--data', work(this.name), ...this.flags]);
    this.pids = nodePids(this.name);
    return this;
  }

  async down() {
    await output([this.script, 'down', '--data', work(this.name)]);
  }

  async kill(index) {
    process.kill(this.pids[index], 'SIGKILL');
    await until('the node has ended', () => !isOurs(this.pids[index]), { everySeconds: 0.05 });
  }
}

async function startRedis(name, options, line) {
  const ports = await freePorts(options, 1);
  fs.mkdirSync(work(name));
  const { pid } = background(name, [...line(ports[0]), '--bind', '127.0.0.1', '--port', ports[0], '--dir', work(name)]);
  await until(`${name} answers`, async () => await ask(ports[0], 'PING') === 'PONG');
  return { name, ports, pids: [pid] };
}

/** A master with two replicas, which all sync each write. WAITAOF needs version 7.2. */
async function startReplicated(options) {
  const line = [PROGRAMS.redis3, '--appendonly', 'yes', '--appendfsync', 'always', '--save', '',
    '--repl-diskless-sync-delay', 0, ...words(options.redisArgs)];
  const master = await startRedis('redis3', options, () => line);
  for (const name of ['replica1', 'replica2']) {
    master.pids.push(...(await startRedis(name, options, () => [...line, '--replicaof', '127.0.0.1', master.ports[0]])).pids);
  }
  await until('the replicas follow', async () => (await ask(master.ports[0], 'INFO')).match(/state=online/g)?.length === 2);
  return master;
}

async function startEtcd(options) {
  const [ports, peers] = [await freePorts(options, 3), await freePorts(options, 3)];
  const url = port => `http://127.0.0.1:${port}`;
  const pids = ports.map((port, i) => background(`etcd${i}`, [PROGRAMS.etcd, '--name', `n${i}`,
    '--data-dir', work(`etcd${i}`), '--log-level', 'error',
    '--initial-cluster', peers.map((peer, each) => `n${each}=${url(peer)}`).join(),
    '--listen-client-urls', url(port), '--advertise-client-urls', url(port),
    '--listen-peer-urls', url(peers[i]), '--initial-advertise-peer-urls', url(peers[i])]).pid);
  for (const port of ports) {
    await until('etcd answers', () => fetch(`${url(port)}/health`).then(answer => answer.ok, () => false));
  }
  return { name: 'etcd', ports, pids };
}

/** Returns a server with its name, its client ports and its pids. `flags` has more arguments by the kind of server. */
async function start(name, options, { torc = [], redis = () => [], kvrocks = [] } = {}) {
  console.error(`starting ${name}`);
  switch (name) {
    case 'redis':
      return startRedis(name, options, port => ['redis-server', '--appendonly', 'yes', '--appendfsync', 'everysec',
        '--save', '', ...redis(port), ...words(options.redisArgs)]);
    case 'kvrocks':
      return startRedis(name, options, () => [PROGRAMS.kvrocks, '--log-dir', 'stdout', ...kvrocks]);
    case 'redis3':
      return startReplicated(options);
    case 'etcd':
      return startEtcd(options);
    default:
      return new LocalCluster(name, await freePorts(options, Number(name.at(-1))), scriptOf(name, options),
        [...torc, ...words(options.torcArgs)]).up();
  }
}

/** The names of --servers. A default server is left out if its program is missing. */
function installedServers(options) {
  const names = [...new Set(options.servers)];
  names.forEach(name => scriptOf(name, options));
  const missing = names.filter(name => PROGRAMS[name] && !isInstalled(PROGRAMS[name]));
  for (const name of missing) {
    const problem = `there is no program ${PROGRAMS[name]}; install it, or set ${name.toUpperCase()} to its path`;
    if (options.given.has('servers')) {
      throw new Failure(problem);
    }
    console.error(`${name} is left out: ${problem}`);
  }
  return names.filter(name => !missing.includes(name));
}

/** Prints the heading and starts the servers of --servers. */
async function startAll(options, flags) {
  const names = installedServers(options);
  await printHeading(options);
  const servers = [];
  for (const name of names) {
    servers.push(await start(name, options, flags));
  }
  return servers;
}

module.exports = {
  PATIENT, PROGRAMS, REAPED, SERVERS, TLS_ABOVE, TORC, ask, freePorts, installedServers, isHealthy, metric,
  metrics, printHeading, scriptOf, start, startAll, words,
};
