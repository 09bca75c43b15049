// Three nodes with far more data than memory: their latency, a backup, a restart, a new disk and a restore.
'use strict';
const fs = require('node:fs');
const path = require('node:path');
const { Cluster, FOUNDERS } = require('./cluster');
const { DataSet } = require('./data-set');
const { Probe } = require('./probe');
const { Failure, attempt, memoryMib, nowSeconds, output, sleep, sum, work } = require('./processes');
const { PATIENT, TORC, freePorts, printHeading } = require('./servers');
const { Table } = require('./table');

const MEMORY = '1GiB';
/** 30 million records. */
const SHAPE = {
  key: [2_000_000], strings: [480_000], expiring: [500_000], '4kb': [20_000],
  hashes: [600_000, 25], 'sorted-sets': [40_000, 100], lists: [10_000, 500], streams: [3000, 1000],
};
const UNDER_LOAD = ['steady', 'backup', 'restart', 'new-disk'];

class LargeCluster {
  times = new Table();

  constructor(options, ports) {
    this.options = options;
    this.data = new DataSet(SHAPE, options.size);
    this.directory = path.resolve(options.data || work('large'));
    this.target = path.join(this.directory, 'target');
    this.cluster = new Cluster(ports, options, { memory: MEMORY, flags: PATIENT, directory: this.directory });
  }

  #report(step, seconds, further) {
    this.times.report({ step }, {
      s: seconds, 's for a million records': seconds * 1e6 / this.data.records, 's for a GB': seconds / this.gigabytes,
      ...further,
    });
  }

  #weigh() {
    const files = path.join(this.cluster.disk(0), 'rocksdb');
    const sizes = fs.readdirSync(files).filter(name => /\.(sst|blob|log)$/.test(name))
      .map(name => fs.statSync(path.join(files, name), { throwIfNoEntry: false })?.size ?? 0);
    this.gigabytes = sum(sizes) / 1e9;
    console.log(`${this.data.keys} keys, ${this.data.records} records, ${this.gigabytes.toFixed(2)} GB on a node`);
  }

  /** Imports the data, unless an earlier run has left it in the directory. */
  async load(redisPort) {
    const { cluster, data, directory, options } = this;
    const [mark, terms] = [path.join(directory, 'loaded'), `--size ${options.size} --port-base ${options.portBase}`];
    if (fs.existsSync(mark) && fs.readFileSync(mark, 'utf8') === terms) {
      return this.#weigh();
    } else if (fs.existsSync(directory) && fs.readdirSync(directory).length > 0) {
      throw new Failure(
        `--data = ${directory} is not allowed; allowed: a new directory, or one loaded with ${terms}`, 2);
    }
    await Promise.all([data.save(redisPort), cluster.up()]);
    const progress = setInterval(async () => console.error(`${await cluster.ask(0, 'DBSIZE')} of ${data.keys} keys`),
      20_000);
    const seconds = await data.importInto(cluster).finally(() => clearInterval(progress));
    fs.writeFileSync(mark, terms);
    this.#weigh();
    this.#report('import', seconds, { 'peak MiB': cluster.peakMib() });
  }

  async underLoad(tests) {
    const { cluster, data, options } = this;
    await cluster.up();
    this.probe = await Probe.start(cluster, data.keysOf('key'), options);
    await this.probe.warmUp(options.warmSeconds);
    const phases = { steady: this.#steady, backup: this.#backUp, restart: this.#restart, 'new-disk': this.#newDisk };
    for (const test of tests) {
      await attempt(() => phases[test].call(this));
    }
    await this.probe.end();
    this.probe.table.print();
    await cluster.verifyAlone(2, data);
  }

  async #steady() {
    await this.probe.measure('steady', () => sleep(this.options.seconds));
  }

  async #backUp() {
    fs.rmSync(this.target, { recursive: true, force: true });
    fs.mkdirSync(this.target);
    this.#report('backup', await this.probe.measure('backup', async () =>
      console.error(await output([TORC, 'backup', 'large', '--to', this.target, '--port', this.cluster.ports[0]]))));
  }

  /** The node serves before it has read all records again for its counts and trees. */
  async #restart() {
    const { cluster, data } = this;
    await this.probe.measure('restart', async () => {
      await cluster.kill(2);
      const begin = nowSeconds();
      cluster.start(2);
      this.#report('restart, until it has caught up', await cluster.untilCaughtUp(2) - begin);
      this.#report('restart, until it has counted', await cluster.untilHolds(2, data.keys) - begin);
    });
    await data.verify(cluster.ports[2]);
  }

  async #newDisk() {
    const { cluster } = this;
    await cluster.loseDisk(2);
    cluster.start(2);
    this.#report('new disk', await this.probe.measure('new disk', () => cluster.untilRefilled(2)));
  }

  /** It writes one node from all three copies, as each machine does with backup.restore. */
  async restore() {
    const restored = new Cluster(this.cluster.ports, this.options, { name: 'restored', memory: MEMORY });
    const begin = nowSeconds();
    let peakMib;
    await output(['env', `TORC_MEMORY=${MEMORY}`, TORC, 'restore', '--nodes', restored.address(0),
      '--to', restored.directory, this.target], {
      started: child => {
        const watch = setInterval(() => peakMib = memoryMib([child.pid], 'VmHWM') || peakMib, 200);
        child.on('exit', () => clearInterval(watch));
      },
    });
    this.#report('restore of one node', nowSeconds() - begin, { 'peak MiB': peakMib });
    restored.start(0, ['server']);
    await restored.untilInfo(0, /torc_ready:1/);
    await restored.verifyAlone(0, this.data);
  }
}

async function run(options) {
  await printHeading(options);
  const [redisPort, ...ports] = await freePorts(options, 1 + FOUNDERS.length);
  const large = new LargeCluster(options, ports);
  await large.load(redisPort);
  const tests = UNDER_LOAD.filter(test => options.tests.includes(test));
  if (tests.length > 0) {
    await attempt(() => large.underLoad(tests));
  }
  // After a clean stop, the nodes of the next run need not count their keys.
  await large.cluster.down(options.data ? 'SIGTERM' : 'SIGKILL');
  if (options.tests.includes('restore')) {
    await attempt(() => large.restore());
  }
  large.times.print();
}

module.exports = {
  'large-cluster': {
    about: 'three nodes of 1 GiB with 30 million records: latency, a backup, a restart, a new disk and a restore',
    tests: ['load', ...UNDER_LOAD, 'restore'],
    options: {
      tests: [...UNDER_LOAD, 'restore'], size: 100, data: '', rate: 300, seconds: 15, 'warm-seconds': 15, samples: '',
    },
    run,
  },
};
