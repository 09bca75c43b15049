// Job queues that use Sentinel, while their own node fails. The programs in failover/ print "added N" for each job that
// was acknowledged, and "ran N" for each run. They add a job every 20 ms until the file STOP exists.
'use strict';
const fs = require('node:fs');
const path = require('node:path');
const readline = require('node:readline');
const { FAULTS, Node, enterNamespace, settle } = require('./faults');
const { compile, findClients, jdk } = require('./load');
const { background, nowSeconds, output, sleep, until, work } = require('./processes');
const { ask, freePorts, printHeading } = require('./servers');
const { Table } = require('./table');

const SENTINEL_ABOVE = 20_000;
const TESTS = { killed: 'stale-copy', frozen: 'frozen', 'cut-off': 'cut-off', restarted: 'restart' };
const file = name => path.join(__dirname, 'failover', name);
/** The processes of each program. */
const PROGRAMS = {
  bullmq: () => [['node', file('bullmq.js')]],
  sidekiq: () => [['sidekiq', '-r', file('sidekiq.rb'), '-c', 4], ['ruby', file('sidekiq.rb')]],
  celery: () => ['worker', 'producer'].map(part => [process.env.PYTHON ?? '/usr/bin/python3', file('celery_queue.py'), part]),
  spring: java => [[java, '-XX:TieredStopAtLevel=1', '-cp', process.env.SPRING_CLASSES, 'SpringQueue']],
};

/** A Redis server and a Sentinel that fail together. It has the methods of a Node. */
class RedisMachine {
  constructor(index, ports) {
    Object.assign(this, { name: `r${index + 1}`, mark: 11 + index, port: ports[index] });
    this.peerPort = [this.port, this.port + SENTINEL_ABOVE];
    this.process = { kill: signal => this.parts.forEach(part => part.kill(signal)) };
    fs.mkdirSync(work(this.name));
    fs.writeFileSync(work(this.name, 'fault'), '-');
    [`appendonly yes\nrepl-diskless-sync-delay 0\n${index ? `replicaof 127.0.0.1 ${ports[0]}` : ''}`,
      `sentinel monitor mymaster 127.0.0.1 ${ports[0]} 2\nsentinel down-after-milliseconds mymaster 2000
      sentinel failover-timeout mymaster 5000`].forEach((text, part) => fs.writeFileSync(work(this.name, `${part}.conf`),
      `bind 127.0.0.1\nport ${this.peerPort[part]}\ndir ${work(this.name)}\n${text}\n`));
  }

  start() {
    this.parts = [[], ['--sentinel']].map((flags, part) => background(this.name, ['env', `SICK_MARK=${this.mark}`,
      `LD_PRELOAD=${work('sick-node.so')}`, `SICK_FILE=${work(this.name, 'fault')}`, 'redis-server',
      work(this.name, `${part}.conf`), ...flags]));
  }

  stop(signal) {
    this.parts.forEach(part => Object.assign(part, { mayEnd: true }).kill(signal));
    return Promise.all(this.parts.map(part => part.ended));
  }

  async isSettled() {
    return /connected_slaves:2|master_link_status:up/.test(await ask(this.port, 'INFO', 'replication'))
      && /sentinel_tilt:0.*slaves=2,sentinels=3/s.test(await ask(this.peerPort[1], 'INFO', 'sentinel'));
  }
}

class Queue {
  added = new Map();
  ran = new Map();
  children = [];

  constructor(name, lines, variables) {
    this.name = name;
    lines.forEach(line => output(['env', ...variables, ...line], {
      started: child => {
        this.children.push(child);
        readline.createInterface({ input: child.stdout }).on('line', text => this.onLine(...text.split(' ')));
      },
    }).catch(error => this.isOver || console.error(`${name}: ${error.message}`)));
  }

  onLine(event, job) {
    if (['added', 'ran'].includes(event) && !this[event].has(job)) {
      this[event].set(job, nowSeconds());
    }
  }

  figures(from = 0, to = Infinity) {
    const within = events => [...events].filter(([, at]) => at >= from && at < to);
    const times = [from, ...within(this.ran).map(([, at]) => at), to];
    return {
      'pause s': Math.max(...times.slice(1).map((at, i) => at - times[i])),
      'jobs added': within(this.added).length,
      'jobs lost': within(this.added).filter(([job]) => !this.ran.has(job)).length,
    };
  }

  stop() {
    this.isOver = true;
    this.children.forEach(child => child.kill('SIGKILL'));
  }
}

async function measure(server, options, table) {
  const ports = await freePorts(options, 3);
  const flags = options.torcArgs.split(/\s+/).filter(Boolean);
  const nodes = ports.map((_, i) => server === 'redis' ? new RedisMachine(i, ports) : new Node(i, ports, flags));
  nodes.forEach(node => node.start());
  await settle(nodes);
  const [java, sentinels] = [await jdk('java'), ports.map(port => port + SENTINEL_ABOVE)];
  const queues = options.clients.map(name =>
    new Queue(name, PROGRAMS[name](java), [`SENTINELS=${sentinels}`, `STOP=${work(`${server}.stop`)}`]));
  await until('all queues work', () => queues.every(queue => queue.ran.size > 200), { limitSeconds: 90 });
  const spans = [];
  for (const fault of options.tests) {
    const address = await ask(sentinels[0], 'SENTINEL', 'GET-MASTER-ADDR-BY-NAME', 'mymaster');
    const [own, from] = [nodes.find(node => address.endsWith(node.port)), nowSeconds()];
    await sleep(1);
    await FAULTS[TESTS[fault]](own, options.seconds, nodes.filter(node => node !== own));
    await sleep(options.afterSeconds);
    await settle(nodes);
    spans.push([fault, from, nowSeconds()]);
  }
  fs.writeFileSync(work(`${server}.stop`), '');
  await until('all jobs have run', () => queues.every(queue => queue.figures()['jobs lost'] === 0), { limitSeconds: 15 })
    .catch(() => {});
  spans.forEach(([fault, from, to]) =>
    queues.forEach(queue => table.add({ server, fault, program: queue.name }, queue.figures(from, to))));
  queues.forEach(queue => queue.stop());
  await Promise.all(nodes.map(node => node.stop('SIGKILL')));
}

async function run(options) {
  findClients();
  await enterNamespace(async () => {
    await printHeading(options);
    process.env.SPRING_CLASSES ??= await compile('failover/SpringQueue.java',
      { lettuce: 'io.lettuce:lettuce-core', 'spring-data-redis': 'org.springframework.data:spring-data-redis' });
  });
  const table = new Table();
  for (const server of options.servers) {
    await measure(server, options, table);
  }
  table.print();
}

const choices = { servers: ['torc3', 'redis'], clients: Object.keys(PROGRAMS), tests: Object.keys(TESTS) };
module.exports = {
  failover: {
    about: 'job queues that use Sentinel while their own node fails, beside Redis. It needs root, nft and gcc',
    ...choices,
    options: { ...choices, seconds: 15, 'after-seconds': 5 },
    run,
  },
};
