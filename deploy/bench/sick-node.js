// What the clients of the other nodes notice while one node is sick. The run has a network namespace of its own.
'use strict';
const fs = require('node:fs');
const path = require('node:path');
const { FAULTS, Node, enterNamespace, settle } = require('./faults');
const { findClients } = require('./load');
const { giveMachines, setRoundTrips, startNetwork } = require('./network');
const { Failure, memoryMib, nowSeconds, sleep, sum } = require('./processes');
const { TORC, freePorts, metric, printHeading } = require('./servers');
const { SickLoad } = require('./sick-load');
const { Table } = require('./table');

/** The lesser rates of the fault and of the time after it, as parts of the healthy ones. */
async function measure(fault, sick, nodes, options) {
  const others = nodes.filter(node => node !== sick);
  const load = new SickLoad(others.map(node => node.port), options.limit);
  await sleep(0.5);
  load.take();
  await sleep(Math.min(options.seconds / 2, 10));
  const healthy = load.take();
  const watch = setInterval(async () => console.error(`  ${Math.round(memoryMib(others.map(it => it.process.pid),
    'VmRSS'))} MiB resident, ${await metric(others[0].port, 'torc_ledger_entries')} batches in a ledger`), 60_000);
  await FAULTS[fault](sick, options.seconds, others);
  clearInterval(watch);
  const during = load.take();
  const ended = nowSeconds();
  const [settled] = await Promise.all([settle(nodes).then(() => nowSeconds() - ended), sleep(options.afterSeconds)]);
  const after = await load.stop();
  const errors = [healthy, during, after].flatMap(phase => phase.errors);
  console.error(`${fault} ${sick.name}: ${[healthy, during, after].map(phase => `${phase.rates.map(Math.round)} a second, ${
    Math.round(phase.pause * 1000)} ms`).join('; ')}; ${errors.length} errors ${errors[0] ?? ''}`);
  return {
    errors: errors.length,
    settled,
    pause: Math.max(during.pause, after.pause),
    parts: healthy.rates.map((rate, i) => Math.min(during.rates[i], after.rates[i]) / rate),
  };
}

async function start(options) {
  const [server] = options.servers;
  if (server.startsWith('former') && !fs.existsSync(path.resolve(options.former || '/', 'deploy/torc'))) {
    throw new Failure(`--former = ${options.former || '(none)'} is not allowed; allowed: a checkout of Torc`, 2);
  }
  const ports = await freePorts(options, Number(server.at(-1)));
  if (options.roundTrip > 0) {
    await startNetwork();
    giveMachines(ports);
    setRoundTrips(() => options.roundTrip);
  }
  const nodes = ports.map((_, index) => new Node(index, ports, options.torcArgs.split(/\s+/).filter(Boolean)));
  nodes.forEach(node => node.start(server.startsWith('former') ? path.resolve(options.former, 'deploy/torc') : TORC));
  await settle(nodes);
  const load = new SickLoad(ports);
  await sleep(10 * options.warmUps);
  await load.stop();
  return nodes;
}

async function run(options) {
  findClients();
  await enterNamespace(() => printHeading(options));
  const nodes = await start(options);
  const table = new Table();
  for (const fault of options.tests) {
    const all = [];
    for (const sick of options.executorOnly ? [await busiestExecutor(nodes)] : nodes) {
      all.push(await measure(fault, sick, nodes, options));
    }
    const least = load => Math.min(...all.map(it => it.parts[load]));
    table.add({ fault }, {
      errors: sum(all.map(it => it.errors)), 'pause ms': 1000 * Math.max(...all.map(it => it.pause)),
      '× BullMQ': least(0), '× sessions': least(1), '× plain': least(2),
      'fit after s': Math.max(...all.map(it => it.settled)),
    });
  }
  table.print();
}

/** The node that executes the most requests at present. */
async function busiestExecutor(nodes) {
  const executed = () => Promise.all(nodes.map(node => metric(node.port, 'torc_coordination_events_total{event="strong"}')));
  const [before, load] = [await executed(), new SickLoad(nodes.map(node => node.port))];
  await sleep(0.5);
  await load.stop();
  const counts = (await executed()).map((count, i) => count - before[i]);
  return nodes[counts.indexOf(Math.max(...counts))];
}

module.exports = {
  'sick-node': {
    about: 'the clients of the other nodes while each node is sick in turn. It needs root, nft and gcc',
    servers: ['torc3', 'torc5', 'former3'],
    tests: Object.keys(FAULTS),
    options: {
      servers: ['torc3'], former: '', tests: Object.keys(FAULTS), seconds: 20, 'after-seconds': 60, 'warm-ups': 9,
      'executor-only': false, limit: 0, 'round-trip': 0,
    },
    run,
  },
};
