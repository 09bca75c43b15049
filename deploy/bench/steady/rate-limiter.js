// A sliding window in a script. Its count lies between the hits that must be in the window and those that may be.
'use strict';
const { nowSeconds } = require('../processes');
const { isAcknowledged } = require('./clients');

const KEYS = 20;
const WINDOW_MILLIS = 5000;
const SCRIPT = `redis.call('zremrangebyscore', KEYS[1], '-inf', ARGV[1] - ${WINDOW_MILLIS})
  redis.call('zadd', KEYS[1], ARGV[1], ARGV[2]) redis.call('pexpire', KEYS[1], ${WINDOW_MILLIS})
  return redis.call('zcard', KEYS[1])`;

class RateLimiter {
  #count = 0;
  #hits = Array.from({ length: KEYS }, () => []);

  constructor(context) {
    Object.assign(this, context);
  }

  async step(dueAt) {
    const index = Math.floor(Math.random() * KEYS);
    const [key, hits, millis] = [`${this.prefix}rate:${index}`, this.#hits[index], Math.floor(1000 * nowSeconds())];
    const request = this.clients.start('ordered', 'EVAL', key,
      redis => redis.eval(SCRIPT, 1, key, millis, this.#count++), dueAt);
    const hit = { millis, request, isChecked: false };
    hits.push(hit);
    if (isAcknowledged(await request.ended)) {
      this.#check(hit, hits);
    }
    hit.isChecked = true;
    const oldest = hits.find(each => !each.isChecked) ?? hit;
    hits.splice(0, hits.findIndex(each => each.millis > oldest.millis - WINDOW_MILLIS));
  }

  #check({ millis, request }, hits) {
    const keptMillis = 1000 * (request.endedAt + this.options.tolerance) - WINDOW_MILLIS;
    const min = 1 + hits.filter(hit => hit.millis > keptMillis && isAcknowledged(hit.request, request.sentAt)).length;
    const max = hits.filter(hit => hit.millis > millis - WINDOW_MILLIS && hit.request.outcome !== 'refused').length;
    if (request.reply >= min && request.reply <= max) {
      this.recorder.onCorrect();
    } else {
      this.recorder.onWrong('wrong count', request.key, `counted ${request.reply}; expected ${min} to ${max}`);
    }
  }

  maxLiveKeys = () => KEYS;
}

module.exports = { RateLimiter };
