// The processes and the directory of a run. The end of the run removes them, whatever its cause.
'use strict';
const { spawn, spawnSync } = require('node:child_process');
const fs = require('node:fs');
const os = require('node:os');
const path = require('node:path');
const { setTimeout: sleepMillis } = require('node:timers/promises');

const CHECKOUT = path.resolve(__dirname, '../..');
const MICROS_OF_A_TICK = 10_000;
const status = (pid, field) => fs.readFileSync(`/proc/${pid}/status`, 'latin1').match(`${field}:\\s*(\\S+)`)?.[1];
/** The numbers of the cores that this process may use. */
const CORES = status('self', 'Cpus_allowed_list').split(',').map(range => range.split('-').map(Number))
  .flatMap(([first, last = first]) => Array.from({ length: last - first + 1 }, (_, i) => first + i));
const children = new Set();
let directory;
let cleanUp;

/** An error whose message is enough for the user. */
class Failure extends Error {
  constructor(message, exitCode = 1) {
    super(message);
    this.exitCode = exitCode;
  }
}

function refuse(what, value, allowed) {
  throw new Failure(`${what} = ${value || '(none)'} is not allowed; allowed: ${allowed}`, 2);
}

/** A path in the directory of the run. */
function work(...names) {
  directory ??= fs.mkdtempSync(path.resolve(os.tmpdir(), 'torc-bench.'));
  return path.join(directory, ...names);
}

const isInstalled = program => spawnSync('sh', ['-c', 'command -v "$0"', program]).status === 0;

function launch([program, ...words], stdio) {
  const child = spawn(program, words.map(String), { stdio });
  children.add(child);
  child.on('exit', () => children.delete(child)).on('error', error => {
    throw new Failure(`${program} cannot start: ${error.code}. deploy/bench/README.md says what to install`);
  });
  return child;
}

/** Runs a program to its end, and returns its output. `shown` passes its standard error on. */
async function output(line, { shown = false, started = () => {} } = {}) {
  const child = launch(line, ['pipe', 'pipe', shown ? 'inherit' : 'pipe']);
  let [out, errors] = ['', ''];
  child.stdout.on('data', data => out += data);
  child.stderr?.on('data', data => errors += data);
  started(child);
  const code = await new Promise(resolve => child.on('close', (exitCode, signal) => resolve(exitCode ?? signal)));
  if (code !== 0) {
    throw new Failure(`${path.basename(line[0])} ended with ${code}: ${(errors || out).trim().slice(-1000)}`);
  }
  return out.trim();
}

/** Starts a server. If it ends before `mayEnd` is set, the run fails with the end of its log. */
function background(name, line) {
  const log = fs.openSync(work(`${name}.log`), 'a');
  const child = launch(line, ['ignore', log, log]);
  child.ended = new Promise(resolve => child.on('exit', resolve));
  return child.on('exit', () => {
    if (!child.mayEnd) {
      throw new Failure(`${name} has ended: ${fs.readFileSync(work(`${name}.log`), 'utf8').trim().slice(-1000)}`);
    }
  });
}

/** Whether a process runs and has a path of this run in its command line. */
function isOurs(pid) {
  try {
    return fs.readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(directory);
  } catch {
    return false;
  }
}

/** The nodes that `torc up` has started for a server, in the order of their names. They are no child processes. */
const nodePids = name => fs.readdirSync(work(name)).sort().map(node => work(name, node, 'torc.pid'))
  .filter(file => fs.existsSync(file)).map(file => Number(fs.readFileSync(file, 'latin1'))).filter(isOurs);

const sum = numbers => numbers.reduce((all, number) => all + number, 0);
/** The name in a line of stat may contain spaces, so the fields are counted from its ")". */
const cpuMicros = pids => sum(pids.map(pid => fs.readFileSync(`/proc/${pid}/stat`, 'latin1').split(') ').pop())
  .map(line => line.split(' ')).map(fields => (Number(fields[11]) + Number(fields[12])) * MICROS_OF_A_TICK));
/** The greatest VmHWM or VmRSS of the processes. */
const memoryMib = (pids, field) => Math.max(...pids.map(pid => status(pid, field) / 1024));
const sleep = seconds => sleepMillis(seconds * 1000);
const nowSeconds = () => performance.now() / 1000;

/** Waits until the processes have finished their background work, for two minutes at most. */
async function awaitCalm(pids) {
  for (let i = 0, before = -Infinity; i < 400 && cpuMicros(pids) - before > 45_000; i++) {
    before = cpuMicros(pids);
    await sleep(0.3);
  }
}

/** Waits until a check holds. */
async function until(what, check, { everySeconds = 0.2, limitSeconds = 300 } = {}) {
  for (const end = nowSeconds() + limitSeconds; !await check(); await sleep(everySeconds)) {
    if (nowSeconds() > end) {
      throw new Failure(`waited ${limitSeconds} s in vain until ${what}`);
    }
  }
}

/** If this part of a run fails, the run goes on, and ends with status 1. */
async function attempt(part) {
  try {
    await part();
  } catch (error) {
    console.log(`FAILED: ${error instanceof Failure ? error.message : error.stack}`);
    process.exitCode = 1;
  }
}

/** The first signal waits for this function. A second one ends the run at once. */
function beforeInterruption(action) {
  cleanUp = action;
}

async function onSignal(name) {
  const action = cleanUp;
  cleanUp = undefined;
  if (action) {
    await attempt(action);
  }
  process.exit(128 + os.constants.signals[name]);
}

process.on('exit', () => {
  children.forEach(child => child.kill('SIGKILL'));
  if (directory) {
    fs.readdirSync(directory, { withFileTypes: true }).filter(entry => entry.isDirectory())
      .flatMap(entry => nodePids(entry.name)).forEach(pid => process.kill(pid, 'SIGKILL'));
    fs.rmSync(directory, { recursive: true, force: true, maxRetries: 10 });
  }
});
['SIGHUP', 'SIGINT', 'SIGTERM'].forEach(name => process.on(name, onSignal));

module.exports = {
  CHECKOUT, CORES, Failure, attempt, awaitCalm, background, beforeInterruption, cpuMicros, isInstalled, isOurs,
  memoryMib, nodePids, nowSeconds, output, refuse, sleep, sum, until, work,
};
