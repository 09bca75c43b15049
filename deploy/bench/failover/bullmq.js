// BullMQ, for failover.js. The short lock only brings a stalled job back within the run.
'use strict';
const fs = require('node:fs');
const { setTimeout: pause } = require('node:timers/promises');
const { Queue, Worker } = require('bullmq');

const sentinels = process.env.SENTINELS.split(',').map(port => ({ host: '127.0.0.1', port: Number(port) }));
const connection = {
  name: 'mymaster', sentinels, failoverDetector: true, sentinelCommandTimeout: 1000, disconnectTimeout: 200,
  maxRetriesPerRequest: null,
};
const queue = new Queue('jobs', { connection }).on('error', () => {});
new Worker('jobs', async job => console.log(`ran ${job.data}`),
  { connection, concurrency: 4, lockDuration: 8000, stalledInterval: 2000, removeOnComplete: { count: 0 } })
  .on('error', () => {});

(async () => {
  for (let job = 1; !fs.existsSync(process.env.STOP); job++) {
    await queue.add('job', job).then(() => console.log(`added ${job}`), () => {});
    await pause(20);
  }
})();
