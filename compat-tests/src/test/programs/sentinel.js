// A client that finds its node through Sentinel: node sentinel.js ioredis|node-redis PORT...
// For each line of its input, it prints the port at which it is served, or 0 after an error.
const readline = require('node:readline');
const Redis = require('ioredis');
const { createSentinel } = require('redis');

const nodes = process.argv.slice(3).map(port => ({ host: '127.0.0.1', port: Number(port) }));
const ignore = () => {};

async function main() {
  // node-redis logs its retries.
  console.log = console.error;
  // Without pauses between its attempts, ioredis gets the events of a failover while it asks for the master.
  const client = process.argv[2] === 'ioredis'
    ? new Redis({ name: 'mymaster', sentinels: nodes, failoverDetector: true, retryStrategy: () => 0 })
      .on('error', ignore)
    : await createSentinel({ name: 'mymaster', sentinelRootNodes: nodes }).on('error', ignore).connect();
  for await (const _ of readline.createInterface({ input: process.stdin })) {
    process.stdout.write(`${await client.info('server').then(text => text.match(/tcp_port:(\d+)/)[1], () => 0)}\n`);
  }
  process.exit();
}

main();
