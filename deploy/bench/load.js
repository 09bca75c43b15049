// Sends requests: the keys before a measurement, redis-benchmark at full speed, and OpenLoop.java at a steady rate.
'use strict';
const { once } = require('node:events');
const fs = require('node:fs');
const net = require('node:net');
const path = require('node:path');
const readline = require('node:readline');
const { hostOf } = require('./network');
const { CHECKOUT, Failure, cpuMicros, nowSeconds, output, sleep, until, work } = require('./processes');

const BATCH = 100;
const PAIRS = 20;
const IDLE_MICROS = 300_000;
const LOADERS = 6;
const MOST_REFUSALS = 100;
const RANDOM_CHARACTERS = 1 << 20;
const SLOTS = 16_384;
const CRC16 = Uint16Array.from({ length: 256 },
  (_, byte) => Array(8).fill().reduce(crc => crc & 0x8000 ? crc << 1 ^ 0x1021 : crc << 1, byte << 8));

/** The names are those of redis-benchmark. */
const key = (prefix, number) => `${prefix}:${String(number).padStart(12, '0')}`;

const encode = words => `*${words.length}\r\n${words.map(word => `$${`${word}`.length}\r\n${word}\r\n`).join('')}`;

/** Sends a pipeline on a new connection, and returns the replies as texts and arrays. It starts no process. */
async function call(port, ...commands) {
  const socket = net.connect({ port, host: hostOf(port), noDelay: true }).setEncoding('latin1');
  const chunks = socket[Symbol.asyncIterator]();
  let input = '';
  const line = async (minLength = 0) => {
    while (!input.includes('\r\n', minLength)) {
      const { value, done } = await chunks.next();
      if (done) {
        throw new Failure(`the server on port ${port} has closed a connection`);
      }
      input += value;
    }
    const text = input.slice(0, input.indexOf('\r\n', minLength));
    input = input.slice(text.length + 2);
    return text;
  };
  const replies = async count => {
    const all = [];
    while (all.length < count) {
      const head = await line();
      const rest = head.slice(1);
      all.push(head[0] === '*' ? await replies(+rest) : head[0] === '$' && rest >= 0 ? await line(+rest) : rest);
    }
    return all;
  };
  socket.write(commands.map(encode).join(''));
  return replies(commands.length).finally(() => socket.destroy());
}

/** Returns a function that sends a pipeline and returns its errors. Each reply must have one line. */
async function connect(port) {
  const socket = net.connect({ port, host: '127.0.0.1', noDelay: true });
  await once(socket, 'connect');
  const lines = readline.createInterface({ input: socket, crlfDelay: Infinity })[Symbol.asyncIterator]();
  return Object.assign(async commands => {
    socket.write(commands.map(encode).join(''));
    const errors = [];
    for (let i = 0; i < commands.length; i++) {
      const { value, done } = await lines.next();
      if (done) {
        throw new Failure(`the server on port ${port} has closed a connection`);
      } else if (value.startsWith('-')) {
        errors.push({ command: commands[i], reply: value });
      }
    }
    return errors;
  }, { close: () => socket.end() });
}

/** Sends numbered commands through all nodes. A slow disk refuses writes for some time, so these are repeated. */
async function load({ name, ports }, count, command) {
  let next = 0;
  await Promise.all(Array.from({ length: LOADERS }, async (_, loader) => {
    const send = await connect(ports[loader % ports.length]);
    while (next < count) {
      let errors = await send(Array.from({ length: Math.min(BATCH, count - next) }, () => command(next++)));
      for (let refusals = 1; errors.length > 0; refusals++) {
        if (refusals > MOST_REFUSALS) {
          throw new Failure(`${name} refuses the keys: ${errors[0].reply}`);
        }
        await sleep(0.5);
        errors = await send(errors.map(error => error.command));
      }
    }
    send.close();
  }));
}

const orders = new Map();

/** The numbers of the keys in the order of their slots. The nodes then need few compactions for the load. */
function bySlot(keys) {
  const slots = new Uint16Array(keys);
  const starts = new Uint32Array(SLOTS + 1);
  for (let number = 0; number < keys; number++) {
    const name = key('key', number);
    let crc = 0;
    for (let i = 0; i < name.length; i++) {
      crc = (crc << 8 & 0xffff) ^ CRC16[crc >> 8 ^ name.charCodeAt(i)];
    }
    starts[(slots[number] = crc % SLOTS) + 1]++;
  }
  starts.forEach((_, slot) => starts[slot] += starts[slot - 1] ?? 0);
  const order = new Uint32Array(keys);
  slots.forEach((slot, number) => order[starts[slot]++] = number);
  return order;
}

/** Writes each key that a benchmark can use. The values hardly compress, so the disk holds as many bytes. */
async function fill(server, keys, bytes) {
  const text = Buffer.alloc(RANDOM_CHARACTERS + bytes).map(() => 33 + Math.random() * 94).toString('latin1');
  const order = orders.get(keys) ?? orders.set(keys, bySlot(keys)).get(keys);
  const begin = nowSeconds();
  const pair = i => {
    const from = i * 7919 % RANDOM_CHARACTERS;
    return [key('key', order[i]), text.slice(from, from + bytes)];
  };
  // Kvrocks commits each command alone, so it loads several times as fast with MSET.
  await (server.name === 'kvrocks'
    ? load(server, Math.ceil(keys / PAIRS), i =>
      ['MSET', ...Array.from({ length: Math.min(PAIRS, keys - i * PAIRS) }, (_, j) => pair(i * PAIRS + j)).flat()])
    : load(server, keys, i => ['SET', ...pair(i)]));
  console.error(`${server.name} has loaded ${keys} keys in ${(nowSeconds() - begin).toFixed(1)} s`);
}

/** Waits until the compactions after a load have ended. */
async function settle({ pids }) {
  let last = 0;
  await until('the server is idle', () => -last + (last = cpuMicros(pids)) < IDLE_MICROS,
    { everySeconds: 2, limitSeconds: 1800 });
}

/** Runs a program of workloads.js, with these variables. */
async function workload({ ports }, test, seconds, variables = {}) {
  const [, rate, errors] = (await output(['env', ...Object.entries(variables).map(pair => pair.join('=')),
    process.execPath, path.join(__dirname, 'workloads.js'), ports.join(), seconds, test], { shown: true })).split(' ');
  return { 'ops/s': Number(rate), errors: Number(errors) };
}

async function redisBenchmark({ port, requests, connections, keys, pipeline = 1 }, words) {
  const csv = await output(['redis-benchmark', '-p', port, '-n', Math.ceil(requests), '-c', connections, '-r', keys,
    '-P', pipeline, '--csv', ...words]);
  const [rate, , , p50, , p99] = csv.split('\n').at(-1).replaceAll('"', '').split(',').slice(-7).map(Number);
  return { 'ops/s': rate, 'p50 ms': p50, 'p99 ms': p99 };
}

/** Adds the CPU time of the server for each operation to the figures of a run. */
async function withCpu(server, operations, run) {
  const before = cpuMicros(server.pids);
  const figures = await run();
  return { ...figures, 'CPU µs': (cpuMicros(server.pids) - before) / operations(figures) };
}

/** The figures of redis-benchmark through the first node. */
const fullSpeed = (server, size, words) => withCpu(server, () => Math.ceil(size.requests),
  () => redisBenchmark({ port: server.ports[0], ...size }, words));

/** A program of the JDK that deploy/torc uses. */
const jdk = program => output(['bash', '-c', 'set -e; jar=none options=$0/jvm.options runtime=; source "$0/launch.sh"; '
  + 'echo "$(dirname "$(readlink -f "$java")")/$1"', path.join(CHECKOUT, 'deploy'), program]);

/**
 * Starts GETs and SETs of existing keys. `phase(rate, name)` begins a phase; one without a name is not reported.
 * Its promise has the figures by command, once the phase has ended. `end()` returns those of all phases.
 */
async function steadyLoad(ports, { keys, bytes, samples }) {
  let child;
  // These options give quick compilation and short pauses, so that the generator adds little to the latency.
  const java = [await jdk('java'), '-Xmx512m', '-Xmn16m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];
  const report = output([...java, path.join(__dirname, 'OpenLoop.java'), ports.join(), keys, bytes,
    samples ?? ''], { started: started => child = started });
  await Promise.race([once(child.stdout, 'data'), report]);
  // The race handles an error of the generator. A later error must end the run at once.
  report.catch(error => {
    throw error;
  });
  const [results, awaited] = [[], []];
  readline.createInterface({ input: child.stdout }).on('line', line => {
    if (line && results.push(parsePhase(line)) % 2 === 0) {
      awaited.shift()(Object.fromEntries(results.slice(-2).map(({ command, figures }) => [command, figures])));
    }
  });
  return {
    phase: (rate, name = '') => {
      child.stdin.write(`${rate} ${name}\n`);
      return new Promise(resolve => awaited.push(resolve));
    },
    end: async () => {
      child.stdin.end();
      await report;
      return results.filter(phase => phase.name);
    },
  };
}

/** A line of OpenLoop.java. */
function parsePhase(line) {
  const [name, command, seconds, requests, errors, p50, p99, p999, max, firstError] = line.split('\t');
  if (errors > 0) {
    console.error(`${errors} ${command}s failed in the phase "${name}", the first with ${firstError}`);
    process.exitCode = 1;
  }
  return {
    name, command, figures: {
      s: +seconds, requests: +requests, errors: +errors, 'p50 ms': +p50, 'p99 ms': +p99, 'p99.9 ms': +p999,
      'max ms': +max,
    },
  };
}

/** The clients for Node.js are those of the tests, unless NODE_PATH names others. */
function findClients() {
  process.env.NODE_PATH ||= path.join(CHECKOUT, 'compat-tests/src/test/programs/node_modules');
  const paths = process.env.NODE_PATH.split(':');
  try {
    return Object.fromEntries(['ioredis', 'bull', 'bullmq'].map(name => [name, require.resolve(name, { paths })]));
  } catch {
    throw new Failure(`there is no ioredis, Bull or BullMQ in ${paths}; `
      + 'run npm ci --prefix compat-tests/src/test/programs');
  }
}

/** Returns the class path of a program. The keys of `artifacts` name their versions in the build. */
async function compile(source, artifacts, ...libraries) {
  const version = name => fs.readFileSync(path.join(CHECKOUT, 'pom.xml'), 'utf8').match(`<${name}.version>(.*)<`)[1];
  const tags = name => name.split(':').map((text, i) => [['groupId', 'artifactId', 'version'][i], text])
    .map(([tag, text]) => `<${tag}>${text}</${tag}>`).join('');
  const dependencies = Object.entries(artifacts)
    .map(([key, name]) => `<dependency>${tags(`${name}:${version(key)}`)}</dependency>`);
  fs.writeFileSync(work('pom.xml'), `<project><modelVersion>4.0.0</modelVersion>${tags('bench:clients:1')}
    <dependencies>${dependencies.join('')}</dependencies></project>`);
  await output(['mvn', '-B', '-q', '-f', work('pom.xml'), `-Dmdep.outputFile=${work('class-path')}`,
    'org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath']);
  const classes = [work('classes'), ...libraries, fs.readFileSync(work('class-path'), 'utf8')].join(':');
  await output([await jdk('javac'), '-proc:none', '-cp', classes, '-d', work('classes'), path.join(__dirname, source)]);
  return classes;
}

module.exports = {
  call, compile, connect, encode, fill, findClients, fullSpeed, jdk, key, load, redisBenchmark, settle, steadyLoad,
  withCpu, workload,
};
