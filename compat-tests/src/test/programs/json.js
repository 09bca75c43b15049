// Uses JSON documents with node-redis, in RESP2 and RESP3: node json.js CLIENT-PORT CLUSTER-PORT.
'use strict';
const assert = require('node:assert/strict');
const { createClient, createCluster } = require('redis');
const [url, clusterUrl] = process.argv.slice(2).map(port => `redis://127.0.0.1:${port}`);

async function use({ json }, key) {
  assert.equal(await json.set(key, '$', { name: 'Zoë', n: 1, tags: ['a'] }), 'OK');
  assert.deepEqual(await json.numIncrBy(key, '$.n', 1.5), [2.5]);
  assert.deepEqual(await json.arrAppend(key, '$.tags', 'b'), [2]);
  assert.equal(await json.merge(key, '$', { n: null }), 'OK');
  assert.deepEqual(await json.type(key, { path: '$.tags' }), ['array']);
  assert.deepEqual(await json.get(key), { name: 'Zoë', tags: ['a', 'b'] });
  assert.deepEqual(await json.mGet([key], '$.tags[?(@!="a")]'), [['b']]);
  assert.equal(await json.del(key), 1);
}

async function main() {
  for (const RESP of [2, 3]) {
    for (const client of [createClient({ url, RESP }), createCluster({ rootNodes: [{ url: clusterUrl }], RESP })]) {
      await client.connect();
      await Promise.all(Array.from({ length: 8 }, (_, i) => use(client, `node:${i}`)));
      await client.close();
    }
  }
  console.log('passed');
}

main().catch(error => {
  console.error(error);
  process.exit(1);
});
