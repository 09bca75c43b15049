// Uses a cluster as an application does: node node-redis.js PACKAGE NODES PREFIX COUNT.
// Each node is HOST:PORT. The last line is a summary in JSON.
// REDIS_USER and REDIS_PASSWORD are the user, if there is one. REDIS_CA is the file with the authority for TLS.
'use strict';
const fs = require('node:fs');
const [, , name, nodes, prefix, count] = process.argv;
const { createCluster } = require(name);

async function main() {
  const rootNodes = nodes.split(',').map(node => ({ url: `${process.env.REDIS_CA ? 'rediss' : 'redis'}://${node}` }));
  const { REDIS_USER: username, REDIS_PASSWORD: password } = process.env;
  const ca = process.env.REDIS_CA && fs.readFileSync(process.env.REDIS_CA);
  const tls = ca ? { tls: true, ca } : {};
  const cluster = createCluster({ rootNodes, defaults: { username, password, socket: { connectTimeout: 2000, ...tls } } });
  cluster.on('error', () => {});
  await cluster.connect();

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
  // node-redis 4 lists a master once for each range of its slots.
  const masters = new Map(cluster.masters.map(master => [master.address, master]));
  for (const master of masters.values()) {
    const node = await cluster.nodeClient(master);
    size += await node.dbSize();
    for await (const found of node.scanIterator({ MATCH: `${prefix}:*`, COUNT: 50 })) {
      scanned.push(...[found].flat());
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
