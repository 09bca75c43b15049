// A leaderboard whose clients change scores, and ask for ranks and pages. A model checks each answer.
'use strict';
const { findClients } = require('./load');
const { Failure, cpuMicros, nowSeconds } = require('./processes');
const { PATIENT, startAll } = require('./servers');
const { Table, inRounds } = require('./table');

const KEY = 'leaderboard';
const BATCH = 2000;
const PAGE = 10;
const PLAYERS_OF_A_SCORE = 10;
const EXACT_READS = 10;
const MAX_ATTEMPTS = 5;
const random = bound => Math.floor(Math.random() * bound);
const nameOf = player => `player:${String(player).padStart(10, '0')}`;

/** The scores of all acknowledged writes. A Fenwick tree counts the players above a score. */
class Board {
  begunWrites = 0;
  endedWrites = 0;

  constructor(players) {
    this.players = players;
    this.scoreBound = Math.ceil(players / PLAYERS_OF_A_SCORE);
    this.tree = new Int32Array(this.scoreBound + 1);
    this.tied = Array.from({ length: this.scoreBound }, () => []);
    this.scores = Int32Array.from({ length: players }, () => random(this.scoreBound));
    this.scores.forEach((score, player) => this.#add(player, score));
  }

  #count(score, more) {
    for (let i = this.scoreBound - score; i <= this.scoreBound; i += i & -i) {
      this.tree[i] += more;
    }
  }

  #add(player, score) {
    this.tied[score].push(player);
    this.#count(score, 1);
  }

  move(player, score) {
    const old = this.scores[player];
    this.tied[old].splice(this.tied[old].indexOf(player), 1);
    this.#count(old, -1);
    this.#add(player, this.scores[player] = score);
  }

  /** As ZREVRANK, if the player had this score. */
  rank(player, score) {
    let above = this.tied[score]?.filter(other => other > player).length;
    for (let i = this.scoreBound - score - 1; i > 0; i -= i & -i) {
      above += this.tree[i];
    }
    return above;
  }
}

/** One connection. Only this client changes its players, so it knows their scores. */
class Client {
  constructor(server, redis, number, count) {
    Object.assign(this, { server, board: server.board, redis, number, count });
  }

  #ownPlayer() {
    return this.number + this.count * random(Math.ceil((this.board.players - this.number) / this.count));
  }

  #check(isRight, words, reply, expected) {
    if (!isRight) {
      throw new Failure(`${this.server.name} answers ${words.join(' ')} with ${reply}; expected: ${expected}`);
    }
  }

  /** Also returns how many writes have overlapped the read. Each of them may move a rank by one. */
  async #read(words) {
    const endedBefore = this.board.endedWrites;
    const reply = await this.redis.call(...words);
    return [reply, this.board.begunWrites - endedBefore];
  }

  async score() {
    const [player, score] = [this.#ownPlayer(), random(this.board.scoreBound)];
    const words = ['ZINCRBY', KEY, score - this.board.scores[player], nameOf(player)];
    this.board.begunWrites++;
    const reply = await this.redis.call(...words).catch(error => this.#repair(player, score, error));
    this.board.move(player, score);
    this.board.endedWrites++;
    if (reply instanceof Error) {
      throw reply;
    }
    this.#check(Number(reply) === score, words, reply, score);
  }

  /** A write that has failed may be applied or not. */
  async #repair(player, score, error) {
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      if (await this.redis.zadd(KEY, score, nameOf(player)).then(() => true, () => false)) {
        return error;
      }
    }
    throw new Failure(`${this.server.name} refuses a score: ${error.message}`);
  }

  async rank() {
    const player = this.#ownPlayer();
    const words = ['ZREVRANK', KEY, nameOf(player)];
    const [reply, overlapping] = await this.#read(words);
    const rank = this.board.rank(player, this.board.scores[player]);
    this.#check(reply !== null && Math.abs(reply - rank) <= overlapping, words, reply, `${rank} ± ${overlapping}`);
  }

  async page(offset) {
    const words = ['ZREVRANGE', KEY, offset, offset + PAGE - 1, 'WITHSCORES'];
    const [reply, overlapping] = await this.#read(words);
    this.#check(reply.length === 2 * PAGE, words, reply, `${PAGE} players`);
    const entries = Array.from({ length: PAGE }, (_, i) => [Number(reply[2 * i].split(':')[1]), +reply[2 * i + 1]]);
    entries.forEach(([player, score], i) => {
      const [before, scoreBefore] = entries[i - 1] ?? [0, Infinity];
      this.#check(scoreBefore > score || scoreBefore === score && before > player, words, reply, 'descending order');
      const rank = this.board.rank(player, score);
      this.#check(Math.abs(offset + i - rank) <= overlapping, words, reply,
        `${nameOf(player)} at ${rank} ± ${overlapping}`);
      this.#check(overlapping > 0 || score === this.board.scores[player], words, reply,
        `${nameOf(player)} with ${this.board.scores[player]}`);
    });
  }
}

/** Each request with its share in eight. */
const REQUESTS = {
  ZINCRBY: [4, client => client.score()],
  ZREVRANK: [2, client => client.rank()],
  'top ten': [1, client => client.page(0)],
  'any page': [1, client => client.page(random(client.board.players - PAGE + 1))],
};
const MIX = Object.entries(REQUESTS).flatMap(([name, [share]]) => Array(share).fill(name));

/** Returns the seconds of the load and of the first rank, which may read an index. */
async function fill({ board, clients: [client] }) {
  const begin = nowSeconds();
  for (let first = 0; first < board.players; first += BATCH) {
    await client.redis.zadd(KEY, Array.from(board.scores.subarray(first, first + BATCH))
      .flatMap((score, i) => [score, nameOf(first + i)]));
  }
  const filled = nowSeconds();
  await client.rank();
  return { 'load s': filled - begin, 'first rank s': nowSeconds() - filled };
}

async function play({ name, pids, clients }, seconds, table) {
  const millis = Object.fromEntries(Object.keys(REQUESTS).map(request => [request, []]));
  const [before, begin] = [cpuMicros(pids), nowSeconds()];
  let errors = 0;
  await Promise.all(clients.map(async client => {
    for (let sent = nowSeconds(); sent < begin + seconds; sent = nowSeconds()) {
      const request = MIX[random(MIX.length)];
      await REQUESTS[request][1](client).then(() => millis[request].push(1000 * (nowSeconds() - sent)), error => {
        if (error instanceof Failure) {
          throw error;
        }
        if (errors++ === 0) {
          console.error(`${name}: ${error.message}`);
        }
      });
    }
  }));
  const count = Object.values(millis).flat().length;
  const latencies = Object.entries(millis).flatMap(([request, all]) => {
    all.sort((a, b) => a - b);
    return [50, 99].map(percent => [`${request}: p${percent} ms`, all[Math.floor(all.length * percent / 100)]]);
  });
  table.add({ server: name }, {
    'ops/s': count / (nowSeconds() - begin), 'CPU µs': (cpuMicros(pids) - before) / count,
    ...Object.fromEntries(latencies), errors,
  });
}

/** No write is open, so each answer must be exact. */
async function checkAtRest({ clients }) {
  for (let i = 0; i < EXACT_READS; i++) {
    for (const request of ['ZREVRANK', 'top ten', 'any page']) {
      await REQUESTS[request][1](clients[i % clients.length]);
    }
  }
}

async function run(options) {
  const { elements, connections } = options;
  if (connections > elements) {
    throw new Failure(`--connections = ${connections} is not allowed; allowed: up to --elements, ${elements}`, 2);
  }
  const Redis = require(findClients().ioredis);
  const servers = await startAll(options, { torc: PATIENT });
  const loads = new Table();
  for (const server of servers) {
    server.board = new Board(elements);
    server.clients = Array.from({ length: connections },
      (_, i) => new Client(server, new Redis(server.ports[i % server.ports.length], '127.0.0.1'), i, connections));
    console.error(`${server.name}: ${elements} players`);
    loads.add({ server: server.name }, await fill(server));
  }
  const table = await inRounds(new Table(), options, async figures => {
    for (const server of servers) {
      await play(server, options.seconds, figures);
      await checkAtRest(server);
    }
  });
  [table, loads].forEach(each => each.print());
}

module.exports = {
  leaderboard: {
    about: 'a sorted set of players whose clients change scores and ask for ranks and pages; it checks each answer',
    run,
    options: {
      servers: ['redis', 'kvrocks', 'torc3'], elements: 1_000_000, connections: 24, seconds: 10, rounds: 3,
      'warm-ups': 2, former: '', 'redis-args': '',
    },
  },
};
