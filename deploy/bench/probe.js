// The latency of a steady load through the first two nodes of a cluster, while the cluster has other work.
'use strict';
const fs = require('node:fs');
const { steadyLoad } = require('./load');
const { nowSeconds, sleep, sum } = require('./processes');
const { Table } = require('./table');

/** A warm-up has this many times the rate, because Java compiles code after a number of calls. */
const WARMING = 10;

/** The threads of the machine that have a core or wait for one, without this one. */
const runnableThreads = () => parseInt(fs.readFileSync('/proc/loadavg', 'latin1').split(' ')[3]) - 1;

class Probe {
  table = new Table();

  static async start(cluster, keys, { rate, samples }) {
    const load = await steadyLoad(cluster.ports.slice(0, 2), { keys, bytes: 100, samples });
    load.phase(rate);
    return Object.assign(new Probe(), { cluster, rate, load });
  }

  /** Cold nodes fall behind this rate. So each second waits for its replies, and no backlog reaches the next phase. */
  async warmUp(seconds) {
    for (const end = nowSeconds() + 0.8 * seconds; nowSeconds() < end;) {
      const replies = this.load.phase(WARMING * this.rate);
      await sleep(1);
      this.load.phase(this.rate);
      await replies;
    }
    await sleep(0.2 * seconds);
  }

  /** The phase lasts as long as the work, which may return further figures. Returns the seconds. */
  async measure(phase, work) {
    const { cluster, load, rate } = this;
    cluster.resetPeaks();
    const [begin, cpu, latencies] = [nowSeconds(), cluster.cpuMicros, load.phase(rate, phase)];
    const runnable = [];
    const sampler = setInterval(() => runnable.push(runnableThreads()), 100);
    const further = await work().finally(() => {
      clearInterval(sampler);
      load.phase(rate);
    });
    const seconds = nowSeconds() - begin;
    const cores = (cluster.cpuMicros - cpu) / 1e6 / seconds;
    const { GET, SET } = await latencies;
    this.table.report({ phase }, {
      s: seconds, 'GET p99 ms': GET['p99 ms'], 'SET p99 ms': SET['p99 ms'],
      'max ms': Math.max(GET['max ms'], SET['max ms']), errors: GET.errors + SET.errors, cores,
      'runnable threads': sum(runnable) / runnable.length, 'peak MiB': cluster.peakMib(), ...further,
    });
    return seconds;
  }

  end() {
    return this.load.end();
  }
}

module.exports = { Probe };
