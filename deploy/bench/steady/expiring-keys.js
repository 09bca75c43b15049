// Pages and sessions. Each key is written once, and is read shortly before and shortly after its expiry.
'use strict';
const { nowSeconds, until } = require('../processes');
const { TIMEOUT_SECONDS, isAcknowledged, settledAt } = require('./clients');
const { valueOf } = require('./values');

const AUDITS_IN_A_TOLERANCE = 8;
const MAX_FAILED_READS = 10;
const MAX_KEYS_IN_A_READ = 100;

/** ioredis returns the errors of a transaction as results. */
async function exec(transaction) {
  const [error] = (await transaction.exec()).find(([failure]) => failure) ?? [];
  if (error) {
    throw error;
  }
}

/** `read` returns a text or null for each key. */
const PAGES = {
  name: 'page', pool: 'SET', writeCommand: 'SET', readCommand: 'MGET', expected: valueOf,
  write: (redis, key, number, ttl) => redis.set(key, valueOf(number), 'EX', ttl),
  read: (redis, keys) => redis.mget(keys),
};
const SESSIONS = {
  name: 'session', pool: 'ordered', writeCommand: 'EXEC', readCommand: 'HGETALL',
  expected: number => `seen,${number},token,${number},user,${valueOf(number)}`,
  write: (redis, key, number, ttl) =>
    exec(redis.multi().hset(key, 'user', valueOf(number), 'seen', number, 'token', number).expire(key, ttl)),
  read: (redis, keys) =>
    Promise.all(keys.map(async it => Object.entries(await redis.hgetall(it)).sort().join() || null)),
};

class ExpiringKeys {
  #entries = new Set();
  #count = 0;
  #latest;
  #timer;

  constructor(context, kind) {
    Object.assign(this, context, { kind, ttl: context.options.ttl, tolerance: context.options.tolerance });
  }

  prepare() {
    this.#timer = setInterval(() => this.#audit(), 1000 * this.tolerance / AUDITS_IN_A_TOLERANCE);
  }

  async step(dueAt) {
    const { kind, ttl } = this;
    const number = this.#count++;
    const key = `${this.prefix}${kind.name}:${number}`;
    const write = this.clients.start(kind.pool, kind.writeCommand, key, it => kind.write(it, key, number, ttl), dueAt);
    // `storedAt` is the first proof of the write: its acknowledgement, or a read of its value.
    const entry = { number, key, write, storedAt: Infinity, readAt: Infinity, isExpired: false, failedReads: 0 };
    this.#entries.add(entry);
    if (isAcknowledged(await write.ended)) {
      entry.storedAt = write.endedAt;
      this.#latest = entry;
    }
    entry.readAt = write.sentAt + ttl - 2 * this.tolerance;
  }

  async readLatest(dueAt) {
    const entry = this.#latest;
    const read = entry && await this.clients.send('GET', 'GET', entry.key, redis => redis.get(entry.key), dueAt);
    if (read && !read.error) {
      this.#check(entry, read, read.reply);
    }
  }

  #check(entry, read, value) {
    const { key, write, storedAt } = entry;
    const expected = this.kind.expected(entry.number);
    const wrong = problem => this.recorder.onWrong(problem, key,
      `read ${value} at an age of ${(read.sentAt - write.sentAt).toFixed(1)} s; wrote ${expected} for ${this.ttl} s`);
    if (value === null) {
      if (!isAcknowledged(write) || entry.isExpired) {
        this.recorder.onCorrect();
      } else if (read.endedAt < write.sentAt + this.ttl - this.tolerance) {
        wrong('value lost or expired early');
      } else {
        this.recorder.onUndecided();
      }
    } else if (value !== expected) {
      wrong('wrong value');
    } else if (write.outcome === 'refused') {
      wrong('refused write applied');
    } else if (read.sentAt >= storedAt + this.ttl + this.tolerance) {
      wrong('key not expired');
    } else {
      entry.storedAt = Math.min(storedAt, read.endedAt);
      this.recorder.onCorrect();
    }
  }

  #audit() {
    const now = nowSeconds();
    const due = [...this.#entries].filter(entry => entry.readAt <= now);
    due.forEach(entry => entry.readAt = Infinity);
    for (const isExpired of [false, true]) {
      for (const rest = due.filter(entry => entry.isExpired === isExpired); rest.length > 0;) {
        this.#read(rest.splice(0, MAX_KEYS_IN_A_READ), isExpired);
      }
    }
  }

  /** An ordered read of an expired hash would remove it, and hide that it is overdue. So EXISTS comes first. */
  async #read(entries, areExpired) {
    const keys = entries.map(entry => entry.key);
    const read = await this.clients.send('checks', areExpired ? 'EXISTS' : this.kind.readCommand, keys[0],
      async redis => areExpired && await redis.exists(keys) === 0 ? keys.map(() => null) : this.kind.read(redis, keys));
    entries.forEach((entry, i) => read.error ? this.#onFailedRead(entry) : this.#onRead(entry, read, read.reply[i]));
  }

  #onRead(entry, read, value) {
    const hadProof = entry.storedAt < Infinity;
    this.#check(entry, read, value);
    const hasProof = entry.storedAt < Infinity;
    if (entry.isExpired && hadProof === hasProof) {
      this.#entries.delete(entry);
    } else {
      entry.isExpired = true;
      entry.readAt = (hasProof ? entry.storedAt : entry.write.endedAt) + this.ttl + this.tolerance;
    }
  }

  #onFailedRead(entry) {
    entry.readAt = nowSeconds() + entry.failedReads++;
    if (entry.failedReads > MAX_FAILED_READS) {
      this.#entries.delete(entry);
      this.recorder.onUndecided();
    }
  }

  maxLiveKeys(since) {
    return [...this.#entries].filter(({ write, storedAt }) =>
      write.outcome !== 'refused' && Math.min(storedAt, settledAt(write)) + this.ttl > since).length;
  }

  finish() {
    return until('all expiries are checked', () => this.#entries.size === 0,
      { limitSeconds: 3 * this.ttl + TIMEOUT_SECONDS });
  }

  close() {
    clearInterval(this.#timer);
  }
}

module.exports = { ExpiringKeys, PAGES, SESSIONS };
