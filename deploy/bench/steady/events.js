// What happens to a cluster in an ordinary month, and when.
'use strict';
const fs = require('node:fs');
const { attempt, output, sleep, until, work } = require('../processes');
const { TORC, isHealthy } = require('../servers');

const VICTIM = 2;
const NEWCOMER = 3;
const MAX_COMMAND_MILLIS = 1_800_000;

function torc(cluster, ...words) {
  return output([cluster.script, ...words, '--port', cluster.ports[0]],
    { started: child => setTimeout(() => child.kill(), MAX_COMMAND_MILLIS) });
}

async function start(cluster, index) {
  cluster.start(index, index === NEWCOMER ? ['join', cluster.address(0)] : undefined);
  await until(`n${index + 1} is healthy`, () => isHealthy(cluster.allPorts[index]).catch(() => false), cluster.polling);
}

async function stopFor(seconds, index, { cluster, clients }) {
  await torc(cluster, 'ok-to-stop', `n${index + 1}`, '--wait');
  await clients.without(index, async () => {
    await cluster.kill(index, 'SIGTERM');
    await sleep(seconds);
    await start(cluster, index);
  });
  await cluster.untilCaughtUp(index);
}

async function restart(scene) {
  for (const index of scene.cluster.running.sort()) {
    await stopFor(0, index, scene);
  }
}

const EVENTS = {
  backlog: ({ application, options }) => application.runBacklog(options.backlog),
  backup: ({ cluster }) => torc(cluster, 'backup', '--to', fs.mkdtempSync(work('backup'))),
  async kill({ cluster, clients }) {
    await clients.killing(VICTIM, () => cluster.kill(VICTIM));
    await clients.without(VICTIM, () => start(cluster, VICTIM));
    await cluster.untilCaughtUp(VICTIM);
  },
  absence: scene => stopFor(scene.options.absence * scene.options.interval, VICTIM, scene),
  restart,
  upgrade(scene) {
    scene.cluster.script = TORC;
    return restart(scene);
  },
  async join({ cluster }) {
    await start(cluster, NEWCOMER);
    await cluster.untilMoved();
  },
  leave: ({ cluster }) => cluster.leave(NEWCOMER),
};

/** Runs one event at a time. If one fails, the run goes on, and ends with status 1. */
class Schedule {
  #scene;
  #last = Promise.resolve();
  #unfinished = 0;

  constructor(scene) {
    this.#scene = { ...scene, cluster: scene.target.cluster };
  }

  get isBusy() {
    return this.#unfinished > 0;
  }

  onMinute(minute) {
    const { cluster, options, recorder } = this.#scene;
    for (const { name } of options.events.filter(it => it.minute === minute && (cluster || it.name === 'backlog'))) {
      this.#unfinished++;
      this.#last = this.#last.then(() => recorder.during(name, () => attempt(() => EVENTS[name](this.#scene))))
        .then(() => this.#unfinished--);
    }
  }
}

module.exports = { EVENTS, Schedule };
