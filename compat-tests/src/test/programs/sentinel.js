// A client that finds its node through Sentinel: node sentinel.js PACKAGE master|replica PORT...
// For each line of its input, it prints the port at which it is served, or 0 after an error.
const readline = require('node:readline');

const [library, role, ...ports] = process.argv.slice(2);
const Redis = require(library);
const nodes = ports.map(port => ({ host: '127.0.0.1', port: Number(port) }));
const name = 'mymaster';
const ignore = () => {};

async function main() {
  // node-redis logs its retries.
  console.log = console.error;
  // Without pauses between its attempts, ioredis gets the events of a failover while it asks for the master.
  const client = library.startsWith('ioredis')
    ? new Redis({ name, sentinels: nodes, role: role === 'replica' ? 'slave' : 'master', failoverDetector: true,
      retryStrategy: () => 0 }).on('error', ignore)
    : await Redis.createSentinel({ name, sentinelRootNodes: nodes, replicaPoolSize: role === 'replica' ? 1 : 0 })
      .on('error', ignore).connect();
  for await (const _ of readline.createInterface({ input: process.stdin })) {
    const info = client.get('sentinel:read').then(() => client.info('server'));
    process.stdout.write(`${await info.then(text => text.match(/tcp_port:(\d+)/)[1], () => 0)}\n`);
  }
  process.exit();
}

main();
