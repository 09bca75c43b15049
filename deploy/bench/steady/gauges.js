// The figures of the servers. One that is not available is NaN.
'use strict';
const { nowSeconds, sleep, sum } = require('../processes');
const { metrics } = require('../servers');
const { within } = require('./clients');

const METRICS = ['torc_batch_requests_total', 'torc_batches_total', 'torc_storage_tombstones', 'torc_disk_used_bytes',
  'torc_changes_uploaded_bytes_total'];
const MIB = 2 ** 20;
const MAX_READ_SECONDS = 10;
const OVERDUE_SECONDS = 1;
const FINAL_OVERDUE_SECONDS = 10;

const field = (info, name) => Number(info.match(new RegExp(`^${name}:(\\S+)`, 'm'))?.[1]);
const runId = info => info.match(/^run_id:(\S+)/m)?.[1];
const max = numbers => numbers.some(Number.isFinite) ? Math.max(...numbers.filter(Number.isFinite)) : NaN;
const diskBytes = info => [...info.matchAll(/(?:,disk_bytes=|^aof_current_size:)(\d+)/gm)].map(it => Number(it[1]));

class Gauges {
  #counters = new Map();
  #readAt;
  #hasOtherKeys;

  constructor(target, clients, application) {
    Object.assign(this, { target, clients, application, cluster: target.cluster });
  }

  /** It runs before the first write. The keys of other clients would count as overdue. */
  async inspect() {
    this.#hasOtherKeys = this.target.isOwn && this.#stored(await this.#infos(), 'keys') !== 0;
    return this;
  }

  /** Reads the first value of each counter. */
  async start() {
    await this.read();
  }

  /** The INFO of each node that answers. Several URLs may lead to one node. */
  async #infos() {
    const replies = this.cluster?.running.map(index => this.cluster.ask(index, 'INFO'))
      ?? this.clients.nodes.map(node => node.monitor.info().catch(() => ''));
    const infos = await Promise.all(replies.map(reply => within(MAX_READ_SECONDS, reply)));
    return [...new Map(infos.filter(Boolean).map(info => [runId(info), info])).values()];
  }

  /**
   * The stored `keys` or `expires`, including expired keys that reads hide. Each node counts its own slots. So all
   * nodes must answer, and must agree on these slots.
   */
  #stored(infos, name) {
    const isSettled = info => (info.match(/,state=(up|suspect)/g)?.length ?? 1) === infos.length
      && !field(info, 'async_loading') && !field(info, 'topology_slots_left');
    const pattern = new RegExp(`^db${this.target.nodes[0].address.db ?? 0}:.*?\\b${name}=(\\d+)`, 'm');
    return infos.length > 0 && infos.every(isSettled) ? sum(infos.map(it => Number(it.match(pattern)?.[1] ?? 0))) : NaN;
  }

  /** The growth of a counter since its last value. */
  #growth(id, value, initial = NaN) {
    const before = this.#counters.get(id) ?? initial;
    this.#counters.set(id, value);
    return value - before;
  }

  #cores(infos) {
    const [before, now] = [this.#readAt, this.#readAt = nowSeconds()];
    const seconds = this.target.cpuMicros
      ? this.target.cpuMicros() / 1e6
      : sum(infos.map(info => field(info, 'used_cpu_sys') + field(info, 'used_cpu_user'))) || NaN;
    // Sums of INFO compare only between the same processes.
    const processes = this.target.cpuMicros ? '' : infos.map(runId).join();
    const areSame = this.#counters.get('processes') === processes;
    this.#counters.set('processes', processes);
    const cores = this.#growth('cpu', seconds) / (now - before);
    return areSame ? cores : NaN;
  }

  async #metrics(index) {
    const pid = this.cluster.pid(index);
    const [requests, batches, tombstones, disk, changes] = await within(MAX_READ_SECONDS,
      metrics(this.cluster.allPorts[index], METRICS)) ?? METRICS.map(() => NaN);
    return {
      requests: this.#growth(`requests ${pid}`, requests, 0), batches: this.#growth(`batches ${pid}`, batches, 0),
      tombstones, disk, changes: this.#growth(`changes ${pid}`, changes, 0),
    };
  }

  async read() {
    const askedAt = nowSeconds();
    const liveBefore = this.application.maxLiveKeys(askedAt - OVERDUE_SECONDS);
    const infos = await this.#infos();
    const live = Math.max(liveBefore, this.application.maxLiveKeys(askedAt - OVERDUE_SECONDS));
    const cores = this.#cores(infos);
    const nodes = await Promise.all(this.cluster?.running.map(index => this.#metrics(index)) ?? []);
    const counted = nodes.filter(node => Number.isFinite(node.requests + node.batches));
    return {
      cores,
      batch: sum(counted.map(node => node.requests)) / sum(counted.map(node => node.batches)),
      tombstones: max(nodes.map(node => node.tombstones)),
      overdue: this.#hasOtherKeys ? NaN : Math.max(0, this.#stored(infos, 'expires') - live),
      'memory MiB': max(infos.map(info => field(info, 'used_memory_rss'))) / MIB,
      'disk MiB': max(this.cluster ? nodes.map(node => node.disk) : infos.flatMap(diskBytes)) / MIB,
      'changes KiB': sum(nodes.map(node => node.changes).filter(Number.isFinite)) / 1024 || NaN,
    };
  }

  /** It runs when all keys have expired, so each stored one is overdue. */
  async finalOverdue() {
    const end = nowSeconds() + FINAL_OVERDUE_SECONDS;
    while (!this.#hasOtherKeys) {
      const keys = this.#stored(await this.#infos(), 'expires');
      if (keys === 0 || nowSeconds() > end) {
        return keys;
      }
      await sleep(0.5);
    }
    return NaN;
  }
}

module.exports = { Gauges };
