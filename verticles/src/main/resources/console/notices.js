// The top of the page: the summary, the warnings, and why the page has no present state.
import { byId, clock, count, html, plural, update } from './page.js';

const SLOTS = 16_384;
const FIRST_NOTICES = 8;
const MAX_LINKS = 8;

const isUp = node => !['down', 'suspect'].includes(node.state);
const notice = ({ kind, text }) => html('li', { class: `notice ${kind}` }, html('strong', {}, kind), ' ', text);

/** Neither a few slots nor all but a few are rounded away. */
const percent = slots => slots === SLOTS ? 100 : Math.min(99, Math.max(1, Math.round(100 * slots / SLOTS)));

export function showNotices({ name, self, nodes, replicas, keys, refusingSlots, notices }) {
  const outage = refusingSlots > 0
    ? [html('strong', {}, `${percent(refusingSlots)} % of the slots refuse requests`), new Text(' · ')] : [];
  // The keys of these slots are not counted.
  const size = refusingSlots > 0 ? '' : ` · ${plural(keys, 'key')}`;
  update(byId('summary'), [...outage, new Text(`${nodes.filter(isUp).length} of ${plural(nodes.length, 'node')} up${size}`
    + ` · N = ${replicas} · cluster ${name}, as ${self} sees it`)]);
  document.title = `${notices.some(({ kind }) => ['outage', 'trouble'].includes(kind)) ? '⚠ ' : ''}Torc · ${name}`;
  update(byId('notices'), notices.slice(0, FIRST_NOTICES).map(notice));
  update(byId('further-notices'), notices.slice(FIRST_NOTICES).map(notice));
  byId('further').hidden = notices.length <= FIRST_NOTICES;
  byId('further-count').textContent = `${count(notices.length - FIRST_NOTICES)} more`;
  byId('lost').hidden = true;
  document.body.classList.remove('stale');
}

function link({ name, console: { host, port, isSecure } }) {
  const place = host?.includes(':') && !host.startsWith('[') ? `[${host}]` : host ?? location.hostname;
  return html('a', { href: `${isSecure ? 'https' : 'http'}://${place}:${port}/` }, name);
}

/** A summary, and the sentence that explains it. */
function cause({ status, message }, node) {
  if (status === 401) {
    return ['The login is refused', [`${node} runs, but refuses the login. The password or the user has changed.`, ' ',
      html('a', { href: location.origin + location.pathname }, 'Log in again')]];
  }
  if (status === 403) {
    return ['Access is refused', [`${node} runs, but refuses access: ${message}.`]];
  }
  return status
    ? [`${node} reports an error`, [`${node} answers with an error: ${message}.`]]
    : [`${node} does not answer`, [`${node} does not answer. It is down, or this browser cannot reach it.`]];
}

/** @param last the last answer of the route "cluster", with its time; null if there was none */
export function showFailure(failure, last) {
  const [summary, sentence] = cause(failure, last?.self ?? 'This node');
  const others = (last?.nodes ?? []).filter(node => node.name !== last.self).toSorted((a, b) => isUp(b) - isUp(a));
  update(byId('summary'), [html('strong', {}, summary)]);
  update(byId('lost'), [html('p', {}, ...sentence),
    ...last ? [html('p', {}, `The rest of the page shows the state of ${clock(last.answeredAtMillis)}.`)] : [],
    ...others.length > 0
      ? [html('p', {}, 'The consoles of other nodes:', ...others.slice(0, MAX_LINKS).flatMap(node => [' ', link(node)]))]
      : []]);
  document.title = `⚠ ${summary} · Torc`;
  byId('lost').hidden = false;
  document.body.classList.add('stale');
}
