// Uses a cluster as an application does: node ioredis.js PACKAGE NODES PREFIX COUNT.
// Each node is HOST:PORT. The last line is a summary in JSON.
// REDIS_USER and REDIS_PASSWORD are the user, if there is one. REDIS_CA is the file with the authority for TLS.
'use strict';
const fs = require('node:fs');
const [, , name, nodes, prefix, count] = process.argv;
const Redis = require(name);

async function main() {
  const { REDIS_USER: username, REDIS_PASSWORD: password } = process.env;
  const startNodes = nodes.split(',').map(node => node.split(':')).map(([host, port]) => ({ host, port: Number(port) }));
  const tls = process.env.REDIS_CA && { ca: fs.readFileSync(process.env.REDIS_CA) };
  const cluster = new Redis.Cluster(startNodes, { redisOptions: { username, password, tls } });
  cluster.on('error', () => {});

  const keys = Array.from({ length: Number(count) }, (_, i) => `${prefix}:${i}`);
  const failed = [];
  for (const key of keys) {
    try {
      await cluster.set(key, `value of ${key}`);
      if (await cluster.get(key) !== `value of ${key}`) {
        failed.push(`${key} wrong value`);
      }
    } catch (error) {
      failed.push(`${key} ${error}`);
    }
  }

  const scanned = [];
  let size = 0;
  for (const node of cluster.nodes('master')) {
    size += await node.dbsize();
    for await (const found of node.scanStream({ match: `${prefix}:*`, count: 50 })) {
      scanned.push(...found);
    }
  }
  for (const key of scanned) {
    await cluster.del(key);
  }
  console.log(JSON.stringify({ failed, size, different: new Set(scanned).size }));
  process.exit(0);
}

main().catch(error => {
  console.error(error);
  process.exit(1);
});
