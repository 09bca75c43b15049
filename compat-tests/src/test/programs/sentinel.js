// Clients that find their node through Sentinel: node sentinel.js PORT...
// For each line of its input, it prints the ports at which they are served, with 0 after an error.
const readline = require('node:readline');
const Redis = require('ioredis');
const { createSentinel } = require('redis');

const nodes = process.argv.slice(2).map(port => ({ host: '127.0.0.1', port: Number(port) }));
const ignore = () => {};

async function main() {
  const clients = [new Redis({ name: 'mymaster', sentinels: nodes, failoverDetector: true }).on('error', ignore),
    await createSentinel({ name: 'mymaster', sentinelRootNodes: nodes }).on('error', ignore).connect()];
  for await (const _ of readline.createInterface({ input: process.stdin })) {
    const ports = clients.map(client => client.info('server').then(text => text.match(/tcp_port:(\d+)/)[1], () => 0));
    console.log([...new Set(await Promise.all(ports))].join());
  }
  process.exit();
}

main();
