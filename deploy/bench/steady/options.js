// The defaults of `steady`, and the rules between its options.
'use strict';
const fs = require('node:fs');
const path = require('node:path');
const { refuse } = require('../processes');

const DEFAULTS = {
  servers: ['redis', 'torc3'], former: '', urls: '', minutes: 30, interval: 60, load: 100, cores: '2', memory: '3GiB',
  events: ['backup@10', 'kill@11', 'absence@13', 'restart@19', 'join@21', 'leave@23', 'backlog@25'],
  absence: 5, backlog: 200_000, ttl: 60, tolerance: 2, spans: ['all'], chart: 'steady.svg', journal: '',
  'redis-args': '',
};
const ONLY_FOR_STARTED_SERVERS =
  ['servers', 'former', 'cores', 'memory', 'absence', 'backlog', 'port-base', 'torc-args', 'redis-args'];

/** Default events after the last minute are left out. */
function eventsOf({ events, given, minutes, servers, urls }) {
  const all = events.filter(text => text !== 'none')
    .map(text => ({ text, name: text.split('@')[0], minute: Number(text.split('@')[1]) }))
    .filter(({ minute }) => given.has('events') || !urls && minute <= minutes).sort((a, b) => a.minute - b.minute);
  let nextMove = 'join';
  for (const { text, name, minute } of all) {
    if (urls) {
      refuse('--events', text, 'none, with --urls');
    } else if (minute > minutes) {
      refuse('--events', text, `a minute from 1 to ${minutes}`);
    } else if (name === 'upgrade' && !servers.includes('former3')) {
      refuse('--events', text, 'upgrade only with former3 in --servers');
    } else if (name === nextMove) {
      nextMove = name === 'join' ? 'leave' : 'join';
    } else if (name === 'join' || name === 'leave') {
      refuse('--events', text, 'join and leave in turn, with join first');
    }
  }
  return all;
}

function spanOf(text, { minutes }) {
  const [first, last] = text === 'all' ? [1, Infinity] : text.split('-').map(Number);
  if (text !== 'all' && (first > last || last > minutes)) {
    refuse('--spans', text, `FIRST-LAST within 1-${minutes}`);
  }
  return { text, first, last };
}

function isWritable(file) {
  try {
    const found = fs.statSync(file, { throwIfNoEntry: false });
    fs.accessSync(found ? file : path.dirname(file), fs.constants.W_OK);
    return !found?.isDirectory();
  } catch {
    return false;
  }
}

/** Refuses what cannot work, before a server starts. */
function resolveOptions(options) {
  const misplaced = ONLY_FOR_STARTED_SERVERS.find(name => options.urls && options.given.has(name));
  if (misplaced) {
    refuse('option', `--${misplaced}`, 'this option or --urls, but not both');
  }
  if (options.former && !options.servers.includes('former3')) {
    refuse('--servers', options.servers.join(), 'a list with former3, because --former is given');
  }
  if (options.ttl < 3 * options.tolerance) {
    refuse('--ttl', options.ttl, `at least three times --tolerance, which is ${options.tolerance}`);
  }
  for (const name of ['chart', 'journal'].filter(each => options[each] && !isWritable(options[each]))) {
    refuse(`--${name}`, options[name], 'a file that can be written');
  }
  return { ...options, events: eventsOf(options), spans: options.spans.map(text => spanOf(text, options)) };
}

module.exports = { DEFAULTS, resolveOptions };
