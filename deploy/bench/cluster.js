// Nodes that start one by one, as if each had its own machine.
'use strict';
const fs = require('node:fs');
const path = require('node:path');
const { call } = require('./load');
const { farHostOf, machineFlags } = require('./network');
const { background, cpuMicros, memoryMib, nowSeconds, output, until, work } = require('./processes');
const { TORC, metric, words } = require('./servers');

const LONG = { everySeconds: 0.1, limitSeconds: 86_400 };
const FOUNDERS = [0, 1, 2];

/**
 * Three founders, and further nodes by their index in `allPorts`. The nodes stay in the session of the benchmark,
 * unlike those of `torc up`. Linux shares the cores equally between sessions, so the compiler of one node would delay
 * the requests of another.
 */
class Cluster {
  #nodes = new Map();
  #endedCpuMicros = 0;

  constructor(allPorts, options,
    { name = 'torc3', script = TORC, memory = '2GiB', flags = [], directory, polling = LONG } = {}) {
    Object.assign(this, {
      name, script, polling, allPorts, ports: allPorts.slice(0, FOUNDERS.length), directory: directory ?? work(name),
      flags: ['--set', `memory=${memory}`, ...flags, ...words(options.torcArgs)],
    });
  }

  get running() {
    return [...this.#nodes.keys()];
  }

  get pids() {
    return this.running.map(index => this.pid(index));
  }

  /** It includes the nodes that have been killed. */
  get cpuMicros() {
    return this.#endedCpuMicros + cpuMicros(this.pids);
  }

  pid = index => this.#nodes.get(index).pid;
  address = index => `${farHostOf(this.allPorts[index])}:${this.allPorts[index]}`;
  disk = index => path.join(this.directory, `n${index + 1}`);
  /** Empty if the node does not answer. */
  ask = (index, ...command) => call(this.allPorts[index], command).then(String, () => '');
  metric = (index, name) => metric(this.allPorts[index], name).catch(() => NaN);
  peakMib = (indexes = this.running) => memoryMib(indexes.map(this.pid), 'VmHWM');

  resetPeaks() {
    this.pids.forEach(pid => fs.writeFileSync(`/proc/${pid}/clear_refs`, '5'));
  }

  /** Starts the founders that do not run. */
  async up() {
    FOUNDERS.filter(index => !this.#nodes.has(index)).forEach(index => this.start(index));
    for (const index of FOUNDERS) {
      await this.untilInfo(index, /(state=up.*){3}/s);
      await this.untilInfo(index, /catching_up:no/);
    }
    return this;
  }

  start(index, command = ['server', '--seeds', FOUNDERS.map(this.address).join(), '--expect', 3]) {
    const [name, port] = [`n${index + 1}`, this.allPorts[index]];
    this.#nodes.set(index, background(`${this.name}-${name}`, ['env', '-u', 'TORC_PEER_PORT',
      '-u', 'TORC_HTTP_PORT', 'TORC_SKIP_BUILD=1', this.script, ...command, '--name', name, '--port', port,
      '--data', this.disk(index), ...machineFlags(port), ...this.flags]));
  }

  /** The node may end from now on. */
  #release(index) {
    const node = Object.assign(this.#nodes.get(index), { mayEnd: true });
    this.#endedCpuMicros += cpuMicros([node.pid]);
    this.#nodes.delete(index);
    return node;
  }

  async kill(index, signal = 'SIGKILL') {
    const node = this.#release(index);
    node.kill(signal);
    await node.ended;
  }

  async down(signal) {
    await Promise.all(this.running.map(index => this.kill(index, signal)));
  }

  async loseDisk(index) {
    await this.kill(index);
    fs.rmSync(this.disk(index), { recursive: true });
  }

  /** Returns the time at which the others hold the node's slots. */
  async leave(index) {
    const node = this.#release(index);
    await output(['redis-cli', '-e', '-p', this.ports[0], 'KV.TOPOLOGY', 'LEAVE', `n${index + 1}`]);
    const left = await this.untilMoved();
    node.kill('SIGKILL');
    await node.ended;
    fs.rmSync(this.disk(index), { recursive: true });
    return left;
  }

  /** Each of these waits returns the time of its end. */
  async #until(what, check, limits = this.polling) {
    await until(what, check, limits);
    return nowSeconds();
  }

  untilInfo(index, pattern) {
    return this.#until(`n${index + 1} says ${pattern}`,
      async () => pattern.test(await this.ask(index, 'INFO', 'torc')));
  }

  untilStarted(index) {
    return this.untilInfo(index, /catching_up:/);
  }

  untilTopology(pattern) {
    return this.#until(`the topology matches ${pattern}`, async () => pattern.test(await this.ask(0, 'KV.TOPOLOGY')),
      { ...this.polling, everySeconds: Math.max(0.25, this.polling.everySeconds) });
  }

  untilMoved() {
    return this.untilTopology(new RegExp(`, ${this.#nodes.size} members.*all slots are where`, 's'));
  }

  /** A node that has just started does not know yet what it lacks. */
  async untilCaughtUp(index) {
    await this.untilInfo(index, /(state=up.*){2}/s);
    await this.untilInfo(index, /catching_up:\d|fitness:(?!.*just started)/);
    return this.untilInfo(index, /catching_up:no/);
  }

  /** Before its first key arrives, neither the node nor the topology need show that a copy is due. */
  async untilRefilled(index) {
    await until('a key has arrived', async () => await this.metric(index, 'torc_keys') > 0, { everySeconds: 0.5 });
    await this.untilMoved();
    return this.untilCaughtUp(index);
  }

  /** Fails if a node that has counted its keys keeps another number. */
  async untilHolds(index, keys) {
    const held = () => this.metric(index, 'torc_keys');
    await until('the keys are counted', async () => await held() >= 0, { ...LONG, everySeconds: 0.5 });
    return this.#until(`n${index + 1} holds ${keys} keys, and not ${await held()}`, async () => await held() === keys,
      { limitSeconds: 60 });
  }

  /** Verifies a data set on one node. The others are suspended, so that they can neither answer nor repair. */
  async verifyAlone(index, data) {
    const others = this.pids.filter(pid => pid !== this.pid(index));
    others.forEach(pid => process.kill(pid, 'SIGSTOP'));
    try {
      await this.untilHolds(index, data.keys);
      await data.verify(this.allPorts[index]);
      console.error(`n${index + 1} of ${this.name} is verified`);
    } finally {
      others.forEach(pid => process.kill(pid, 'SIGCONT'));
    }
  }
}

module.exports = { Cluster, FOUNDERS, LONG };
