// Reads through the cache of node-redis what another node takes: node client-cache.js READ_PORT WRITE_PORT.
// The exit code is 0 if the cache has followed each write and the expiry, and has answered a read.
'use strict';
const { setTimeout: pause } = require('node:timers/promises');
const { createClient, BasicClientSideCache } = require('redis');
const [, , readPort, writePort] = process.argv;

async function until(what, condition) {
  const end = Date.now() + 60_000;
  while (!await condition()) {
    if (Date.now() > end) {
      throw new Error(`not in time: ${what}`);
    }
    await pause(5);
  }
}

async function main() {
  const cache = new BasicClientSideCache({ ttl: 0, maxEntries: 100 });
  const reader = await createClient({ url: `redis://127.0.0.1:${readPort}`, RESP: 3, clientSideCache: cache }).connect();
  const writer = await createClient({ url: `redis://127.0.0.1:${writePort}` }).connect();
  for (let i = 1; i <= 20; i++) {
    await (i % 2 === 0 ? writer.incr('node') : writer.set('node', i));
    await until(`the cache has ${i}`, async () => await reader.get('node') === String(i));
  }
  await until('a read hits the cache', async () => await reader.get('node') && cache.stats().hitCount > 0);
  await writer.pExpire('node', 200);
  await until('the key has expired in the cache', async () => await reader.get('node') === null);
}

main().then(() => process.exit(0), error => {
  console.error(error);
  process.exit(1);
});
