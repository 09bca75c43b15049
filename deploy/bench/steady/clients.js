// The application's connections. They never repeat a command, so each request has one outcome.
'use strict';
const net = require('node:net');
const tls = require('node:tls');
const { findClients } = require('../load');
const { Failure, nowSeconds, sleep, until } = require('../processes');

/** Replies keep their order on a connection. With its own connections, a GET never waits behind a script. */
const POOLS = ['GET', 'SET', 'ordered', 'queues', 'bullmq', 'checks'];
const POOL_SIZE = 6;
const TIMEOUT_SECONDS = 300;
const CONNECT_SECONDS = 20;
const RETRY_SECONDS = 30;
const RECONNECT_MILLIS = 250;
/** If a connection breaks during CLIENT SETINFO, ioredis counts it as ready and never reconnects. */
const RECONNECTING = { enableReadyCheck: false, disableClientInfo: true, retryStrategy: () => RECONNECT_MILLIS };
/** After these errors a write has no effect. After any other one, its outcome is unknown. */
const REFUSAL = /^(NOREPLICAS|CLUSTERDOWN|TRYAGAIN|BUSY|LOADING) /;
const PERMANENT = /^(NOPERM|NOAUTH|READONLY|MOVED|CROSSSLOT) /;

/** The promise's result, or undefined if it takes longer. */
const within = (seconds, promise) => Promise.race([promise, sleep(seconds)]);

class Clients {
  #Redis = require(findClients().ioredis);
  #pools = new Map();
  #recorder;

  constructor(nodes, recorder) {
    this.nodes = nodes.map(node => ({ ...node, isDrained: false, killedAt: -Infinity, openRequests: 0 }));
    this.#recorder = recorder;
  }

  async #open(node) {
    const redis = new this.#Redis({
      ...node.address, ...RECONNECTING, lazyConnect: true, enableOfflineQueue: false, maxRetriesPerRequest: 0,
      autoResendUnfulfilledCommands: false, commandTimeout: 1000 * TIMEOUT_SECONDS,
    });
    let cause;
    redis.on('error', error => cause ??= error);
    const reply = await within(CONNECT_SECONDS, redis.connect().then(() => redis.ping()).catch(it => cause ??= it));
    if (cause || !reply) {
      throw new Failure(`cannot use ${node.name}: ${cause?.message ?? `no reply in ${CONNECT_SECONDS} s`}`);
    }
    return { node, redis };
  }

  async connect() {
    for (const node of this.nodes) {
      node.monitor = (await this.#open(node)).redis;
    }
    for (const name of POOLS) {
      this.#pools.set(name, await Promise.all(Array.from({ length: Math.max(POOL_SIZE, this.nodes.length) },
        (_, index) => this.#open(this.nodes[index % this.nodes.length]))));
    }
    return this;
  }

  connections = pool => this.#pools.get(pool).map(({ redis }) => redis);

  /** The options of ioredis for a client that reconnects by itself, to the first node that is in service. */
  failoverOptions(onNode) {
    const { nodes } = this;
    class Connector extends this.#Redis.AbstractConnector {
      constructor() {
        super(RECONNECT_MILLIS);
      }

      async connect() {
        const node = nodes.find(each => !each.isDrained && each.monitor.status === 'ready') ?? nodes[0];
        const { host, port, tls: secure } = node.address;
        onNode(node);
        this.stream = secure ? tls.connect({ host, port, ...secure }) : net.connect({ host, port });
        return this.stream;
      }
    }
    return { ...nodes[0].address, ...RECONNECTING, Connector, maxRetriesPerRequest: null };
  }

  /**
   * Returns the request at once, with `sentAt` and the `outcome` open. Its promise `ended` yields it with `endedAt`, a
   * `reply` or an `error`, and the outcome acknowledged, refused or unknown.
   */
  start(pool, command, key, action, dueAt = nowSeconds()) {
    const request = { pool, command, key, dueAt, sentAt: nowSeconds(), endedAt: Infinity, outcome: 'open' };
    const usable = this.#pools.get(pool)
      .filter(({ node, redis }) => !node.isDrained && redis.status === 'ready' && redis.stream.writable);
    this.#recorder.onSent(request);
    request.ended = this.#perform(usable[Math.floor(Math.random() * usable.length)], action, request).then(result => {
      this.#recorder.onEnded(Object.assign(request, result, { endedAt: nowSeconds() }));
      return request;
    });
    return request;
  }

  async #perform(connection, action, { sentAt }) {
    if (!connection) {
      return { outcome: 'refused', error: 'no node is connected' };
    }
    const { node, redis } = connection;
    const { stream } = redis;
    node.openRequests++;
    try {
      return { outcome: 'acknowledged', reply: await action(redis) };
    } catch (failure) {
      const isCut = failure.name !== 'ReplyError' && !stream.writable;
      const error = isCut ? 'the connection was lost' : (failure.previousErrors?.[0] ?? failure).message;
      return {
        outcome: REFUSAL.test(error) ? 'refused' : 'unknown', error, node: node.name,
        atKilledNode: isCut && sentAt <= node.killedAt,
      };
    } finally {
      node.openRequests--;
    }
  }

  send = (...parts) => this.start(...parts).ended;

  /** Returns the reply to a command that is safe to repeat. */
  async retry(command, key, action) {
    return (await untilAcknowledged(() => this.send('checks', command, key, action))).reply;
  }

  /** Takes a node out of service for the time of an action, as a load balancer does. */
  async without(index, action) {
    const node = this.nodes[index] ?? { openRequests: 0 };
    node.isDrained = true;
    await until(`${node.name} has answered`, () => node.openRequests === 0, { limitSeconds: 2 * TIMEOUT_SECONDS });
    await action();
    node.isDrained = false;
  }

  /** Requests go to the node until its connections break. Those count as in flight at a killed node. */
  async killing(index, kill) {
    this.nodes[index].killedAt = Infinity;
    await kill();
    this.nodes[index].killedAt = nowSeconds();
  }

  close() {
    [...POOLS.flatMap(this.connections), ...this.nodes.map(node => node.monitor)].forEach(redis => redis.disconnect());
  }
}

/** Sends requests until one succeeds, and returns that one. */
async function untilAcknowledged(send) {
  for (let end; ; await sleep(RECONNECT_MILLIS / 1000)) {
    const request = await send();
    end ??= nowSeconds() + RETRY_SECONDS;
    if (!request.error) {
      return request;
    } else if (nowSeconds() > end || PERMANENT.test(request.error)) {
      throw new Failure(`${request.command} ${request.key} keeps failing: ${request.error}`);
    }
  }
}

const isAcknowledged = (request, before = Infinity) => request.outcome === 'acknowledged' && request.endedAt < before;

/** A write without a reply may still be applied for this long: the default of request.max-timeout. */
const LATE_SECONDS = 60;
/** The latest time at which a request may take effect. */
const settledAt = request => request.endedAt + (request.outcome === 'unknown' ? LATE_SECONDS : 0);

module.exports = { Clients, TIMEOUT_SECONDS, isAcknowledged, settledAt, untilAcknowledged, within };
