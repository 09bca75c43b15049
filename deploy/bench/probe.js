// The latency of a steady load through the first two nodes of a cluster, while the cluster has other work.
'use strict';
const { steadyLoad } = require('./load');
const { nowSeconds, sleep } = require('./processes');
const { Table } = require('./table');

/** A warm-up has this many times the rate, because Java compiles code after a number of calls. */
const WARMING = 10;

class Probe {
  table = new Table();

  static async start(cluster, keys, { rate, samples }) {
    const load = await steadyLoad(cluster.ports.slice(0, 2), { keys, bytes: 100, samples });
    load.phase(rate);
    return Object.assign(new Probe(), { cluster, rate, load });
  }

  async warmUp(seconds) {
    this.load.phase(WARMING * this.rate);
    await sleep(0.8 * seconds);
    this.load.phase(this.rate);
    await sleep(0.2 * seconds);
  }

  /** The phase lasts as long as the work, which may return further figures. Returns the seconds. */
  async measure(phase, work) {
    const { cluster, load, rate } = this;
    cluster.resetPeaks();
    const [begin, cpu, latencies] = [nowSeconds(), cluster.cpuMicros, load.phase(rate, phase)];
    const further = await work().finally(() => void load.phase(rate));
    const seconds = nowSeconds() - begin;
    const cores = (cluster.cpuMicros - cpu) / 1e6 / seconds;
    const { GET, SET } = await latencies;
    this.table.report({ phase }, {
      s: seconds, 'GET p99 ms': GET['p99 ms'], 'SET p99 ms': SET['p99 ms'],
      'max ms': Math.max(GET['max ms'], SET['max ms']), errors: GET.errors + SET.errors, cores,
      'peak MiB': cluster.peakMib(), ...further,
    });
    return seconds;
  }

  end() {
    return this.load.end();
  }
}

module.exports = { Probe };
