// The Java client beside other clients, and while nodes die.
'use strict';
const fs = require('node:fs');
const path = require('node:path');
const readline = require('node:readline');
const { compile, jdk, key, load } = require('./load');
const { CHECKOUT, Failure, cpuMicros, nowSeconds, output, until, work } = require('./processes');
const { PATIENT, ask, printHeading, start } = require('./servers');
const { Table } = require('./table');

const CLIENTS = ['torc', 'torc-one-address', 'lettuce', 'vertx-redis', 'vertx-redis-task'];
const KILLS = 6;

/** The client of this checkout, and the other clients. */
const classPath = () => compile('ClientLoad.java', { lettuce: 'io.lettuce:lettuce-core', vertx: 'io.vertx:vertx-redis-client' },
  path.join(CHECKOUT, 'verticles/cli/target/lib/*'));

/** A process with one client. `run` returns the figures of a run, and calls `onProgress` meanwhile if it is given. */
async function startClient(name, port, classes, { keys, bytes, connections }) {
  let child;
  const ended = output([await jdk('java'), '-Xmx512m', '-XX:+UseParallelGC', '--enable-native-access=ALL-UNNAMED',
    `-Dlogback.configurationFile=${work('logback.xml')}`, '-cp', classes, 'ClientLoad', name, port, keys, bytes],
  { shown: true, started: started => child = started });
  const lines = readline.createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const run = async (command, requests, onProgress) => {
    const [before, begin] = [cpuMicros([child.pid]), nowSeconds()];
    child.stdin.write(`${command} ${requests} ${connections}${onProgress ? ' progress' : ''}\n`);
    for (;;) {
      const [done, errors, over] = ((await lines.next()).value ?? await ended).split(' ');
      if (over) {
        process.exitCode = errors > 0 ? 1 : process.exitCode;
        return {
          'ops/s': requests / (nowSeconds() - begin), errors: +errors,
          'client CPU µs': (cpuMicros([child.pid]) - before) / requests,
        };
      }
      onProgress(+done);
    }
  };
  return { name, run, stop: () => child.stdin.end() && ended };
}

async function compare(server, classes, options, table) {
  await load(server, options.keys, number => ['SET', key('key', number), 'x'.repeat(options.bytes)]);
  const clients = [];
  for (const name of options.clients) {
    clients.push(await startClient(name, server.ports[0], classes, options));
  }
  for (let round = 1 - options.warmUps; round <= options.rounds; round++) {
    console.error(`${server.name}: ${round > 0 ? `round ${round} of ${options.rounds}` : 'warm-up'}`);
    for (const test of options.tests.filter(name => name !== 'kill')) {
      for (const client of clients) {
        const before = cpuMicros(server.pids);
        const figures = await client.run(test, options.requests);
        figures['server CPU µs'] = (cpuMicros(server.pids) - before) / options.requests;
        (round > 0 ? table : new Table()).add({ server: server.name, test, client: client.name }, figures);
      }
    }
  }
  await Promise.all(clients.map(client => client.stop()));
}

/** Each node in turn gets SIGKILL during a part of the increments, and starts again during the next part. */
async function killInTurn(server, classes, options) {
  const counter = await startClient('torc', server.ports[0], classes, options);
  const others = await startClient('torc', server.ports[0], classes, options);
  const part = Math.ceil(options.requests / KILLS / 2);
  const isWhole = async port => /^catching_up:no/m.test(await ask(port, 'INFO', 'torc'));
  let [left, errors, plain] = [options.requests, 0, 0];
  const during = async fault => {
    let [isOver, faulted] = [false];
    const requests = Math.min(left, part);
    const beside = (async () => {
      for (let turn = 0; !isOver; turn++, plain += 1000) {
        const figures = await others.run(turn % 2 ? 'get' : 'set', 1000);
        errors += figures.errors;
      }
    })();
    const figures = await counter.run('incr', requests, () => faulted ??= fault());
    await (faulted ?? fault());
    isOver = true;
    await beside;
    [left, errors] = [left - requests, errors + figures.errors];
  };
  for (let kill = 0; kill < KILLS; kill++) {
    const index = kill % server.ports.length;
    console.error(`${server.name}: killing n${index + 1}`);
    await during(() => server.kill(index));
    await during(() => server.up().then(() => until('the node has caught up', () => isWhole(server.ports[index]))));
  }
  await Promise.all([counter.stop(), others.stop()]);
  const counted = Number(await ask(server.ports[0], 'GET', 'count'));
  new Table().add({ server: server.name, kills: KILLS },
    { 'requests INCR': options.requests, 'requests counted': counted, 'requests GET, SET': plain, errors }).print();
  if (counted !== options.requests) {
    throw new Failure(`${options.requests} increments have counted ${counted}`);
  }
}

async function javaClient(options) {
  await printHeading(options);
  const classes = await classPath();
  fs.writeFileSync(work('logback.xml'), '<configuration/>');
  const table = new Table();
  const compares = options.tests.some(test => test !== 'kill');
  for (const name of compares ? options.servers : []) {
    const server = await start(name, options, { torc: PATIENT });
    await compare(server, classes, options, table);
    await server.down();
    fs.rmSync(work(name), { recursive: true });
  }
  if (compares) {
    table.compare('client CPU µs', 'lettuce', () => ({ client: 'lettuce' }))
      .compare('server CPU µs', 'lettuce', () => ({ client: 'lettuce' })).print();
  }
  if (options.tests.includes('kill')) {
    await killInTurn(await start('torc3', options), classes, options);
  }
}

module.exports = {
  'java-client': {
    about: 'the CPU time of the Java client and of its nodes beside other clients, and INCR while nodes are killed',
    run: javaClient,
    tests: ['set', 'get', 'kill'],
    servers: ['torc1', 'torc3', 'torc5'],
    clients: CLIENTS,
    options: {
      servers: ['torc3', 'torc5'], clients: CLIENTS, tests: ['set', 'get', 'kill'], rounds: 3, 'warm-ups': 3,
      requests: 100_000, keys: 100_000, bytes: 100, connections: 50,
    },
  },
};
