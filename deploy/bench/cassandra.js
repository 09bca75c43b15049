// Three nodes of Cassandra from Maven Central, and as much of its protocol (version 4) as reads and writes of values need.
'use strict';
const { once } = require('node:events');
const fs = require('node:fs');
const net = require('node:net');
const { Failure, background, output, until, work } = require('./processes');
const { freePorts } = require('./servers');

const VERSION = '5.0.4';
const [ERROR, STARTUP, QUERY, PREPARE, EXECUTE] = [0, 1, 7, 9, 10];
const HEADER_BYTES = 9;
const QUORUM = 4;
const OPENED = ['java.base/jdk.internal.misc', 'java.base/jdk.internal.ref', 'java.base/jdk.internal.loader',
  'java.base/jdk.internal.reflect', 'java.base/jdk.internal.math', 'java.base/jdk.internal.module',
  'java.base/sun.nio.ch', 'java.base/java.io', 'java.base/java.lang', 'java.base/java.lang.reflect',
  'java.base/java.lang.module', 'java.base/java.nio', 'java.base/java.util', 'java.base/java.util.concurrent',
  'java.base/java.util.concurrent.atomic', 'java.management/com.sun.jmx.remote.security',
  'java.rmi/sun.rmi.registry', 'java.rmi/sun.rmi.server', 'jdk.management/com.sun.management.internal'];

const short = number => Buffer.from([number >> 8, number]);
const int = number => Buffer.from([number >> 24, number >> 16, number >> 8, number]);
const sized = (size, text) => Buffer.concat([size(Buffer.byteLength(text)), Buffer.from(text)]);

/** Returns a function that sends one request at a time, and returns the body of its answer. */
async function connect(host, port) {
  const socket = net.connect({ host, port, noDelay: true });
  await once(socket, 'connect');
  let [received, waiting] = [Buffer.alloc(0), undefined];
  socket.on('error', error => waiting.reject(error)).on('data', data => {
    received = Buffer.concat([received, data]);
    if (received.length >= HEADER_BYTES && received.length >= HEADER_BYTES + received.readInt32BE(5)) {
      const [kind, body] = [received[4], received.subarray(HEADER_BYTES)];
      received = Buffer.alloc(0);
      (kind === ERROR ? waiting.reject : waiting.resolve)(
        kind === ERROR ? new Failure(`Cassandra: ${body.subarray(6, 6 + body.readUInt16BE(4))}`) : body);
    }
  });
  const send = (kind, ...parts) => new Promise((resolve, reject) => {
    waiting = { resolve, reject };
    socket.write(Buffer.concat([Buffer.from([4, 0, 0, 0, kind]), sized(int, Buffer.concat(parts))]));
  });
  await send(STARTUP, short(1), sized(short, 'CQL_VERSION'), sized(short, '3.0.0'));
  return Object.assign(send, { close: () => socket.end() });
}

/** A client with the methods of ioredis that the workloads use. */
async function client(host, port) {
  const send = await connect(host, port);
  const prepare = async statement => {
    const prepared = await send(PREPARE, sized(int, statement));
    const id = prepared.subarray(4, 6 + prepared.readUInt16BE(4));
    // The flags say that values follow, and that the answer needs no metadata.
    return (...values) =>
      send(EXECUTE, id, short(QUORUM), Buffer.from([3]), short(values.length), ...values.map(each => sized(int, each)));
  };
  return {
    getBuffer: await prepare('SELECT v FROM bench.kv WHERE k = ?'),
    set: await prepare('INSERT INTO bench.kv (k, v) VALUES (?, ?)'),
    disconnect: send.close,
  };
}

async function fetchJars() {
  fs.writeFileSync(work('pom.xml'), `<project><modelVersion>4.0.0</modelVersion>
    <groupId>bench</groupId><artifactId>bench</artifactId><version>0</version><dependencies><dependency>
    <groupId>org.apache.cassandra</groupId><artifactId>cassandra-all</artifactId><version>${VERSION}</version>
    </dependency></dependencies></project>`);
  await output(['mvn', '-B', '-q', '-f', work('pom.xml'), 'dependency:copy-dependencies',
    `-DoutputDirectory=${work('jars')}`]);
  fs.writeFileSync(work('jars/logback.xml'), '<configuration><appender name="out" '
    + 'class="ch.qos.logback.core.ConsoleAppender"><encoder><pattern>%m%n</pattern></encoder></appender>'
    + '<root level="WARN"><appender-ref ref="out"/></root></configuration>');
}

/** Each write is synced, as in Torc. Cassandra 5.0 needs Java 11 or 17, which CASSANDRA_JAVA names. */
function startNode(number, [port, peerPort], cacheMib) {
  const [host, directory] = [`127.0.0.${number}`, work(`cassandra${number}`)];
  fs.mkdirSync(directory);
  fs.writeFileSync(`${directory}/cassandra.yaml`, JSON.stringify({
    cluster_name: 'bench', partitioner: 'Murmur3Partitioner', endpoint_snitch: 'SimpleSnitch', auto_bootstrap: false,
    num_tokens: 1, initial_token: `${BigInt(number - 2) * 6n * 10n ** 18n}`, listen_address: host, rpc_address: host,
    storage_port: peerPort, native_transport_port: port, commitlog_sync: 'batch',
    file_cache_enabled: true, file_cache_size: `${cacheMib}MiB`,
    read_request_timeout: '30s', write_request_timeout: '30s', native_transport_timeout: '30s',
    seed_provider: [{
      class_name: 'org.apache.cassandra.locator.SimpleSeedProvider',
      parameters: [{ seeds: [1, 2, 3].map(each => `127.0.0.${each}:${peerPort}`).join() }],
    }],
  }));
  const agent = fs.readdirSync(work('jars')).find(name => name.startsWith('jamm'));
  return background(`cassandra${number}`, [process.env.CASSANDRA_JAVA || 'java', '-Xms2g', '-Xmx2g',
    `-javaagent:${work('jars', agent)}`, ...OPENED.map(name => `--add-opens=${name}=ALL-UNNAMED`),
    `-Dcassandra.config=file://${directory}/cassandra.yaml`, `-Dcassandra.storagedir=${directory}`,
    '-Dcassandra-foreground=yes', '-Dcassandra.skip_wait_for_gossip_to_settle=0', '-Dcassandra.ring_delay_ms=1000',
    '-cp', `${work('jars')}:${work('jars')}/*`, 'org.apache.cassandra.service.CassandraDaemon']);
}

/** Returns a server whose `client(number)` connects to one of its nodes. */
async function startCassandra(options) {
  console.error('starting cassandra');
  await fetchJars();
  const ports = await freePorts(options, 2);
  const nodes = [1, 2, 3].map(number => startNode(number, ports, options.cache));
  const query = async (number, statement) => {
    const send = await connect(`127.0.0.${number}`, ports[0]);
    return send(QUERY, sized(int, statement), short(QUORUM), Buffer.from([0])).finally(send.close);
  };
  const succeeds = (number, statement) => until(`Cassandra accepts ${statement}`,
    () => query(number, statement).then(() => true, () => false), { everySeconds: 1 });
  await succeeds(1, 'CREATE KEYSPACE IF NOT EXISTS bench '
    + "WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}");
  await succeeds(1, 'CREATE TABLE IF NOT EXISTS bench.kv (k text PRIMARY KEY, v blob)');
  for (const number of [1, 2, 3]) {
    await succeeds(number, "SELECT v FROM bench.kv WHERE k = 'none'");
  }
  return {
    name: 'cassandra', pids: nodes.map(node => node.pid),
    client: number => client(`127.0.0.${number % nodes.length + 1}`, ports[0]),
  };
}

module.exports = { startCassandra };
