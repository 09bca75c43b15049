// Cached values that are overwritten. A read must not return a value that an acknowledged write has replaced.
'use strict';
const { isAcknowledged, settledAt, untilAcknowledged } = require('./clients');
const { valueOf } = require('./values');

const KEYS = 20;
/** These keys are written once, and must outlast all events. */
const OLD_KEYS = 200;
/** A key begins as if null had been written to it. */
const ABSENCE = { value: null, write: { outcome: 'acknowledged', endedAt: -Infinity } };

class Profiles {
  #count = 0;
  #profiles;

  constructor(context) {
    Object.assign(this, context);
    // `versions` has the values that the key may hold now. Each of the open `reads` has those that it may return.
    this.#profiles = Array.from({ length: KEYS + OLD_KEYS },
      (_, index) => ({ key: `${this.prefix}profile:${index}`, versions: [ABSENCE], reads: new Set() }));
  }

  async prepare() {
    for (let index = KEYS; index < KEYS + OLD_KEYS; index++) {
      await this.#write(this.#profiles[index], valueOf(index));
    }
  }

  async step(dueAt) {
    const number = this.#count++;
    const profile = this.#profiles[number % KEYS];
    await this.#read(profile, dueAt);
    await this.#write(profile, valueOf(number));
    await this.#read(profile);
  }

  async #write(profile, value) {
    const write = this.clients.start('SET', 'SET', profile.key, redis => redis.set(profile.key, value));
    [profile.versions, ...profile.reads].forEach(versions => versions.push({ value, write }));
    await write.ended;
    const isReplaced = other => isAcknowledged(write) && settledAt(other) < write.sentAt;
    profile.versions = profile.versions.filter(it => it.write.outcome !== 'refused' && !isReplaced(it.write));
  }

  async #read({ key, versions, reads }, dueAt) {
    const candidates = [...versions];
    reads.add(candidates);
    const read = await this.clients.send('GET', 'GET', key, redis => redis.get(key), dueAt);
    reads.delete(candidates);
    const allowed = candidates.filter(it => it.write.outcome !== 'refused').map(it => it.value);
    if (allowed.includes(read.reply)) {
      this.recorder.onCorrect();
    } else if (!read.error) {
      this.recorder.onWrong(read.reply === null ? 'value lost' : 'stale or wrong value', key,
        `read ${read.reply}; expected ${allowed.map(String).join(' or ')}`);
    }
    return read;
  }

  async finish() {
    for (const profile of this.#profiles) {
      await untilAcknowledged(() => this.#read(profile));
    }
  }
}

module.exports = { Profiles };
