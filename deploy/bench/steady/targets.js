// What the application runs on: a server that the run starts, or the user's own cluster.
'use strict';
const { randomBytes } = require('node:crypto');
const fs = require('node:fs');
const net = require('node:net');
const { Cluster } = require('../cluster');
const { CORES, Failure, cpuMicros, output, refuse, work } = require('../processes');
const { freePorts, scriptOf, start } = require('../servers');

/** Started servers all get the same keys, and so the same slots. */
const PREFIX = 'steady:';
const JAVA_OPTIONS = process.env.TORC_JAVA_OPTS ?? '';
const POLLING = { everySeconds: 0.5, limitSeconds: 1800 };

const localNodes = ports => ports.map((port, i) => ({ name: `n${i + 1}`, address: { host: '127.0.0.1', port } }));

async function startRedis(name, options) {
  const { ports, pids } = await start(name, options);
  return {
    name, prefix: PREFIX, nodes: localNodes(ports), cpuMicros: () => cpuMicros(pids), close: clients => clients.close(),
  };
}

async function startTorc(name, options) {
  console.error(`starting ${name}`);
  const script = scriptOf(name, options);
  // Otherwise each node of a new checkout would build it.
  await output([script, 'server', '--help'], { shown: true });
  // A collection waits for each of its threads, so the collector gets only the cores that exist.
  process.env.TORC_JAVA_OPTS = `-XX:ActiveProcessorCount=${options.cores} `
    + `-XX:ParallelGCThreads=${Math.min(options.cores, CORES.length)} ${JAVA_OPTIONS}`;
  const cluster = await new Cluster(await freePorts(options, 4), options,
    { name, script, memory: options.memory, polling: POLLING }).up();
  const close = async clients => {
    clients.close();
    await cluster.down();
    fs.rmSync(work(name), { recursive: true });
  };
  return { name, prefix: PREFIX, nodes: localNodes(cluster.ports), cluster, cpuMicros: () => cluster.cpuMicros, close };
}

const startTarget = (name, options) => (name.startsWith('redis') ? startRedis : startTorc)(name, options);

/** Undefined if the text is no URL of a node. */
function nodeOf(text) {
  try {
    const url = new URL(text);
    const host = url.hostname.replace(/^\[|]$/g, '');
    const address = {
      host, port: Number(url.port), db: Number(url.pathname.slice(1)),
      username: decodeURIComponent(url.username), password: decodeURIComponent(url.password),
      tls: url.protocol === 'rediss:' ? { servername: net.isIP(host) ? undefined : host } : undefined,
    };
    const isValid = /^rediss?:$/.test(url.protocol) && address.port > 0 && /^(\/\d*)?$/.test(url.pathname + url.search);
    return isValid ? { name: url.host, address } : undefined;
  } catch {
    return undefined;
  }
}

async function deleteKeys(clients, prefix) {
  console.error(`deleting the keys ${prefix}*`);
  try {
    let [cursor, keys] = ['0', []];
    do {
      [cursor, keys] = await clients.retry('SCAN', prefix, it => it.scan(cursor, 'MATCH', `${prefix}*`, 'COUNT', 500));
      if (keys.length > 0) {
        await clients.retry('DEL', keys[0], redis => redis.del(keys));
      }
    } while (cursor !== '0');
  } catch (error) {
    throw new Failure(`keys ${prefix}* may be left; delete them. ${error.message}`);
  }
}

function ownCluster({ urls }) {
  const nodes = urls.split(',').map(nodeOf);
  if (nodes.some(node => !node || node.address.db !== nodes[0].address.db)) {
    refuse('--urls', urls.replace(/^(\w+:\/\/)?.*@/s, '$1…@').replace(/\?.*/s, '?…'),
      'redis://[USER:PASSWORD@]HOST:PORT[/DATABASE] or rediss://…, with commas and with one database');
  }
  const prefix = `${PREFIX}${randomBytes(6).toString('hex')}:`;
  console.log(`${nodes.map(node => node.name).join(', ')}, keys ${prefix}*`);
  return { name: 'own', isOwn: true, prefix, nodes, close: clients => deleteKeys(clients, prefix) };
}

module.exports = { ownCluster, startTarget };
