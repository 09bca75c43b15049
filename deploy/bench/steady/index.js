// One application for a long time, on each server in turn.
'use strict';
const { findClients } = require('../load');
const { attempt, beforeInterruption, nowSeconds, sleep } = require('../processes');
const { installedServers, printHeading } = require('../servers');
const { Application } = require('./application');
const { Clients } = require('./clients');
const { EVENTS, Schedule } = require('./events');
const { Gauges } = require('./gauges');
const { DEFAULTS, resolveOptions } = require('./options');
const { Recorder } = require('./recorder');
const { Report } = require('./report');
const { ownCluster, startTarget } = require('./targets');

async function runMinutes(scene, report) {
  const { application, gauges, options, recorder, target } = scene;
  const schedule = new Schedule(scene);
  let { minutes } = options;
  process.on('SIGUSR2', () => minutes = 0);
  await gauges.start();
  recorder.start();
  application.start();
  for (let minute = 1; minute <= minutes || schedule.isBusy; minute++) {
    if (minute <= minutes) {
      schedule.onMinute(minute);
    }
    await sleep(Math.max(0, recorder.startedAt + minute * options.interval - nowSeconds()));
    if (application.isStopped) {
      return;
    }
    report.addMinute({ server: target.name, minute, events: recorder.takeEvents() },
      { ...recorder.takeFigures(), ...await gauges.read() });
  }
}

async function measure(target, options, report) {
  const recorder = new Recorder(target.name, options.journal);
  const clients = await new Clients(target.nodes, recorder).connect();
  const application = new Application({ clients, recorder, options, prefix: target.prefix });
  const gauges = await new Gauges(target, clients, application).inspect();
  let closing;
  const close = () => closing ??= application.close().then(() => target.close(clients));
  let isInterrupted = false;
  if (target.isOwn) {
    beforeInterruption(() => {
      isInterrupted = true;
      return close();
    });
  }
  report.addServer(recorder);
  await attempt(async () => {
    await application.prepare();
    await runMinutes({ application, clients, gauges, options, recorder, target }, report);
    if (!isInterrupted) {
      console.error(`${target.name}: checking the last jobs and expiries`);
      await application.finish();
      report.addResult(recorder, await gauges.finalOverdue());
    }
  });
  await attempt(close);
  if (isInterrupted) {
    // The handler of the signal ends the process, with the signal's status.
    await new Promise(() => {});
  }
}

async function run(given) {
  const options = resolveOptions(given);
  findClients();
  // Before the first minute, the signal would end this process and leave its nodes.
  process.on('SIGUSR2', () => {});
  const report = new Report(options);
  // The tables also appear after a signal, or after the crash of a node.
  process.on('exit', () => report.print());
  if (options.urls) {
    await measure(ownCluster(options), options, report);
  } else {
    const names = installedServers(options);
    await printHeading(options);
    for (const name of names) {
      await attempt(async () => measure(await startTarget(name, options), options, report));
    }
  }
}

module.exports = {
  steady: {
    about: 'one application for a long time, with checked results and the events of operation',
    servers: ['redis', 'redis3', 'torc3', 'former3'],
    events: Object.keys(EVENTS),
    options: DEFAULTS,
    run,
  },
};
