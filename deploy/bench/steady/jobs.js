// The rule of all queues: an acknowledged job arrives once, an uncertain one at most once, and a refused one never.
'use strict';
const { isAcknowledged } = require('./clients');
const { valueOf } = require('./values');

/** It keeps only the jobs that have not arrived. Jobs have consecutive numbers, so any other one is a repetition. */
class Jobs {
  #waiting = new Map();
  #count = 0;

  constructor(key, recorder) {
    Object.assign(this, { key, recorder });
  }

  /** `start` gets the values of the new jobs, and returns their request. */
  async add(count, start) {
    const numbers = Array.from({ length: count }, () => this.#count++);
    const push = start(numbers.map(valueOf));
    numbers.forEach(number => this.#waiting.set(number, { number, push }));
    if ((await push.ended).outcome === 'refused') {
      numbers.filter(number => !this.#waiting.delete(number))
        .forEach(number => this.recorder.onWrong('refused write applied', this.key, valueOf(number)));
    }
    return push;
  }

  /** Undefined if no such job waits. */
  find(value) {
    const number = parseInt(value);
    return value === valueOf(number) ? this.#waiting.get(number) : undefined;
  }

  onArrival(value) {
    const job = this.find(value);
    if (job) {
      this.#waiting.delete(job.number);
      this.recorder.onCorrect();
    } else {
      const wasSent = parseInt(value) < this.#count && value === valueOf(parseInt(value));
      this.recorder.onWrong(wasSent ? 'job twice or after its refusal' : 'unknown job', this.key, String(value));
    }
    return job;
  }

  /** The jobs that were acknowledged before a time and have not arrived, the oldest first. */
  * missing(before = Infinity) {
    for (const job of this.#waiting.values()) {
      if (job.push.sentAt >= before) {
        return;
      } else if (isAcknowledged(job.push, before)) {
        yield job;
      }
    }
  }

  onLost({ number }) {
    this.recorder.onWrong('job lost', this.key, valueOf(number));
  }
}

module.exports = { Jobs };
