// Nodes in a network namespace of the run, and what may happen to one of them.
'use strict';
const { spawn } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { farHostOf, hasMachine, machineFlags } = require('./network');
const { background, output, sleep, until, work } = require('./processes');
const { TORC, ask } = require('./servers');

const PEER_ABOVE = 10_000;

/** The variables of a process with sick-node.c. */
function preload(name, mark, syncMs = 0) {
  fs.writeFileSync(work(`${name}.fault`), '-');
  return [`LD_PRELOAD=${work('sick-node.so')}`, `SICK_FILE=${work(`${name}.fault`)}`, `SICK_MARK=${mark}`,
    `SICK_SYNC_MICROS=${Math.round(1000 * syncMs)}`];
}

class Node {
  constructor(index, ports, flags, syncMs = 0) {
    Object.assign(this, { name: `n${index + 1}`, mark: index + 1, port: ports[index], ports });
    this.peerPort = this.port + PEER_ABOVE;
    this.variables = preload(this.name, this.mark, syncMs);
    this.flags = [...flags, ...machineFlags(this.port)];
  }

  /** A session of its own gives each node an equal share of the cores, also beside one that compiles. */
  start(script = TORC) {
    this.process = background(this.name, ['setsid', 'env', 'TORC_SKIP_BUILD=1', 'TORC_MEMORY=2GiB', ...this.variables,
      script, 'server', '--name', this.name, '--port', this.port, '--data', work(this.name), '--expect',
      this.ports.length, '--seeds', this.ports.map(port => `${farHostOf(port)}:${port}`).join(), ...this.flags]);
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
/** A packet loses its mark in the network. */
const sender = node => hasMachine(node.port) ? `ip saddr ${farHostOf(node.port)}` : `meta mark ${node.mark}`;
const from = (node, others, protocol) => `${sender(node)} ${protocol} dport { ${others.map(it => it.peerPort)} }`;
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
  'cut-off': dropping((node, others) => both(node, others, 'th')),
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

/** Runs the benchmark again in a namespace, and returns only there. `prepare` runs before, with the network. */
async function enterNamespace(prepare) {
  if (!process.env.SICK_NAMESPACE) {
    await prepare();
    const inner = spawn('unshare', ['--net', 'env', 'SICK_NAMESPACE=1', ...process.argv], { stdio: 'inherit' });
    process.on('exit', () => inner.kill('SIGTERM'));
    process.exit(await new Promise(resolve => inner.on('exit', code => resolve(code ?? 1))));
  }
  await output(['ip', 'link', 'set', 'lo', 'up']);
  await output(['gcc', '-O2', '-shared', '-fPIC', '-o', work('sick-node.so'), path.join(__dirname, 'sick-node.c')]);
}

module.exports = { FAULTS, Node, enterNamespace, preload, settle };
