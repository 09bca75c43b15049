// What the clients of the other nodes notice while one node is sick. The run has a network namespace of its own.
'use strict';
const { spawn } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { findClients } = require('./load');
const { Failure, background, memoryMib, output, sleep, sum, until, work } = require('./processes');
const { TORC, ask, freePorts, metric, printHeading } = require('./servers');
const { SickLoad } = require('./sick-load');
const { Table } = require('./table');

const PEER_ABOVE = 10_000;

class Node {
  constructor(index, ports, flags) {
    Object.assign(this, { name: `n${index + 1}`, mark: index + 1, port: ports[index], ports, flags });
    this.peerPort = this.port + PEER_ABOVE;
    fs.writeFileSync(work(`${this.name}.fault`), '-');
  }

  /** A session of its own gives each node an equal share of the cores, also beside one that compiles. */
  start(script = TORC) {
    this.process = background(this.name, ['setsid', 'env', 'TORC_SKIP_BUILD=1', 'TORC_MEMORY=2GiB',
      `LD_PRELOAD=${work('sick-node.so')}`, `SICK_FILE=${work(`${this.name}.fault`)}`, `SICK_MARK=${this.mark}`,
      script, 'server', '--name', this.name, '--port', this.port, '--data', work(this.name), '--expect',
      this.ports.length, '--seeds', this.ports.map(port => `127.0.0.1:${port}`).join(), ...this.flags]);
  }

  async stop(signal) {
    Object.assign(this.process, { mayEnd: true }).kill(signal);
    await this.process.ended;
  }

  /** As in sick-node.c. */
  suffer(letter) {
    fs.writeFileSync(work(`${this.name}.fault`), letter, { flag: 'r+' });
  }

  /** Whether it sees all nodes as up and fit, and holds no hints. */
  async isSettled() {
    const info = await ask(this.port, 'INFO', 'torc');
    return info.match(/state=up/g)?.length === this.ports.length && /hints_pending:0/.test(info) && !/unfit/.test(info);
  }
}

/** Each fault lasts for the given seconds, and then ends. */
const preloaded = (...letters) => async (node, seconds) => {
  for (const letter of letters) {
    node.suffer(letter);
    await sleep(seconds / letters.length);
  }
  node.suffer('-');
};
const paused = (stopped, running) => async (node, seconds) => {
  for (let left = seconds; left > 0; left -= stopped + running) {
    node.process.kill('SIGSTOP');
    await sleep(Math.min(stopped, seconds));
    node.process.kill('SIGCONT');
    await sleep(running);
  }
};
const stopped = (signal, everySeconds) => async (node, seconds) => {
  for (let left = seconds; left > 0; left -= everySeconds) {
    await node.stop(signal);
    await sleep(everySeconds > seconds ? seconds : 0);
    node.start();
    await sleep(everySeconds > seconds ? 0 : everySeconds);
  }
};
const dropping = matches => async (node, seconds, others) => {
  const rules = matches(node, others).map(match => `${match} drop;`).join(' ');
  await output(['nft', `table inet sick { chain in { type filter hook input priority 0; ${rules} }; }`]);
  await sleep(seconds);
  await output(['nft', 'delete table inet sick']);
};
const from = (node, others, protocol) => `meta mark ${node.mark} ${protocol} dport { ${others.map(it => it.peerPort)} }`;
const both = (node, others, protocol) =>
  [from(node, others, protocol), ...others.map(other => from(other, [node], protocol))];

const FAULTS = {
  'full-disk': preloaded('f'),
  'failing-disk': preloaded('e'),
  'hung-disk': preloaded('h'),
  'slow-disk': preloaded('s'),
  stalling: paused(0.08, 0.02),
  frozen: paused(Infinity, 0),
  'one-way': dropping((node, others) => [from(node, others, 'th')]),
  'one-peer': dropping((node, others) => both(node, others.slice(0, 1), 'th')),
  'only-tcp': dropping((node, others) => both(node, others, 'udp')),
  'only-udp': dropping((node, others) => both(node, others, 'tcp')),
  lossy: dropping((node, others) => both(node, others, 'th').map(match => `${match} numgen random mod 10 0`)),
  clock: preloaded('a', 'b'),
  restart: stopped('SIGTERM', Infinity),
  'stale-copy': stopped('SIGKILL', Infinity),
  'crash-loop': stopped('SIGKILL', 4),
};

const settle = nodes => until('all nodes are fit',
  async () => (await Promise.all(nodes.map(node => node.isSettled()))).every(Boolean), { everySeconds: 0.5 });

/** The lesser rates of the fault and of the time after it, as parts of the healthy ones. */
async function measure(fault, sick, nodes, options) {
  const others = nodes.filter(node => node !== sick);
  const load = new SickLoad(others.map(node => node.port));
  await sleep(0.5);
  load.take();
  await sleep(Math.min(options.seconds / 2, 10));
  const healthy = load.take();
  const watch = setInterval(async () => console.error(`  ${Math.round(memoryMib(others.map(it => it.process.pid),
    'VmRSS'))} MiB resident, ${await metric(others[0].port, 'torc_ledger_entries')} batches in a ledger`), 60_000);
  await FAULTS[fault](sick, options.seconds, others);
  clearInterval(watch);
  const during = load.take();
  await Promise.all([sleep(options.afterSeconds), settle(nodes)]);
  const after = await load.stop();
  const errors = [healthy, during, after].flatMap(phase => phase.errors);
  console.error(`${fault} ${sick.name}: ${[healthy, during, after].map(phase => `${phase.rates.map(Math.round)} a second, ${
    Math.round(phase.pause * 1000)} ms`).join('; ')}; ${errors.length} errors ${errors[0] ?? ''}`);
  return {
    errors: errors.length,
    pause: Math.max(during.pause, after.pause),
    parts: healthy.rates.map((rate, i) => Math.min(during.rates[i], after.rates[i]) / rate),
  };
}

async function start(options) {
  const [server] = options.servers;
  if (server.startsWith('former') && !fs.existsSync(path.resolve(options.former || '/', 'deploy/torc'))) {
    throw new Failure(`--former = ${options.former || '(none)'} is not allowed; allowed: a checkout of Torc`, 2);
  }
  await output(['ip', 'link', 'set', 'lo', 'up']);
  await output(['gcc', '-O2', '-shared', '-fPIC', '-o', work('sick-node.so'), path.join(__dirname, 'sick-node.c')]);
  const ports = await freePorts(options, Number(server.at(-1)));
  const nodes = ports.map((_, index) => new Node(index, ports, options.torcArgs.split(/\s+/).filter(Boolean)));
  nodes.forEach(node => node.start(server.startsWith('former') ? path.resolve(options.former, 'deploy/torc') : TORC));
  await settle(nodes);
  const load = new SickLoad(ports);
  await sleep(10 * options.warmUps);
  await load.stop();
  return nodes;
}

async function run(options) {
  if (!process.env.SICK_NAMESPACE) {
    findClients();
    await printHeading(options);
    const inner = spawn('unshare', ['--net', 'env', 'SICK_NAMESPACE=1', ...process.argv], { stdio: 'inherit' });
    process.on('exit', () => inner.kill('SIGTERM'));
    process.exit(await new Promise(resolve => inner.on('exit', code => resolve(code ?? 1))));
  }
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
    about: 'Makes each node sick in turn, and measures the clients of the others. It needs root, nft and gcc.',
    servers: ['torc3', 'torc5', 'former3'],
    tests: Object.keys(FAULTS),
    options: {
      servers: ['torc3'], former: '', tests: Object.keys(FAULTS), seconds: 20, 'after-seconds': 60, 'warm-ups': 9,
      'executor-only': false,
    },
    run,
  },
};
