// The slow commands of all nodes: the slowest of the last minutes, and the latest.
import { ask, byId, clock, html, micros, repeat, update } from './page.js';

const REFRESH_MILLIS = 5_000;

const remark = text => [html('li', { class: 'help' }, text)];

function entry({ node, endedAtMillis, command, micros: times }) {
  const parts = Object.entries(times).filter(([, time]) => time > 0).toSorted(([, a], [, b]) => b - a);
  return html('li', {}, html('strong', {}, micros(parts.reduce((sum, [, time]) => sum + time, 0))), ' ',
    html('code', {}, command), ' ', html('span', { class: 'help' },
      [node, clock(endedAtMillis), parts.map(([name, time]) => `${name} ${micros(time)}`).join(', ')].join(' · ')));
}

async function refresh() {
  const answer = await ask('slow').catch(failure => ({ failure }));
  for (const list of ['slowest', 'latest']) {
    if (answer.failure?.status === 403) {
      update(byId(list), remark(answer.failure.message));
    } else if (!answer.failure) {
      update(byId(list), answer[list].length > 0 ? answer[list].map(entry) : remark('No command was slow.'));
    }
  }
}

repeat(REFRESH_MILLIS, refresh);
