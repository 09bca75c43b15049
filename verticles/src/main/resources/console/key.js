// The key that the user has typed: its slot, and what each of its replicas holds.
import { ask, byId, count, html, plural, repeat, update } from './page.js';
import { showKey } from './ring.js';

const DATABASES = 16;
const TYPING_MILLIS = 200;
const REFRESH_MILLIS = 2_000;
const HELP = 'See its slot, its replicas and what each of them holds. Type other bytes in quotes: "a\\x00b".';

const input = byId('key');
const database = byId('database');
let typing;

const query = () => input.value && `key?${new URLSearchParams({ name: input.value, db: database.value })}`;

function sibling({ type, value, ttlMillis, writtenAtMillis, dot }) {
  const details = [new Date(writtenAtMillis).toLocaleString('en-GB'),
    ...ttlMillis == null ? [] : [`expires in ${count(Math.ceil(ttlMillis / 1000))} s`]];
  return html('li', {}, value == null ? html('em', {}, type) : html('code', {}, value), ' ',
    html('span', { class: 'help', title: `dot ${dot}` }, details.join(', ')));
}

function holding({ error, siblings }) {
  if (error || !siblings?.length) {
    return html('em', {}, error || (siblings ? 'nothing' : 'more than 1 kB, which is not shown'));
  }
  return html('ul', {}, ...siblings.map(sibling));
}

function replica(copy) {
  const [state, text] = copy.error ? ['down', 'no answer'] : copy.isInSync ? ['up', 'current'] : ['suspect', 'behind'];
  return html('tr', {}, html('th', { scope: 'row' }, copy.name),
    html('td', {}, html('span', { class: `state ${state}` }, text)), html('td', { class: 'held' }, holding(copy)));
}

function describe({ slot, replicas }) {
  const siblings = Math.max(...replicas.map(copy => copy.siblings?.length ?? 0));
  const concurrent = siblings > 1 ? ` It has ${siblings} siblings: concurrent writes, the latest first.` : '';
  return [html('p', {}, `Slot ${count(slot)} has ${plural(replicas.length, 'replica')}.${concurrent}`),
    html('table', {}, html('tbody', {}, ...replicas.map(replica)))];
}

async function lookUp() {
  const asked = query();
  let found = null;
  let text = HELP;
  try {
    found = asked ? await ask(asked) : null;
  } catch (failure) {
    text = failure.message;
  }
  // The user may have typed on meanwhile.
  if (asked === query()) {
    showKey(found);
    update(byId('found'), found ? describe(found) : [html('p', { class: 'help' }, text)]);
  }
}

export function findKey(name, db) {
  input.value = name;
  database.value = db;
  input.focus();
  lookUp();
}

database.append(...Array.from({ length: DATABASES }, (_, number) => html('option', {}, number)));
byId('key-form').addEventListener('input', () => {
  clearTimeout(typing);
  typing = setTimeout(lookUp, TYPING_MILLIS);
});
byId('key-form').addEventListener('submit', event => {
  event.preventDefault();
  lookUp();
});
document.addEventListener('keydown', event => {
  if (event.key === '/' && event.target !== input && !event.ctrlKey && !event.metaKey) {
    event.preventDefault();
    input.focus();
    input.select();
  }
});
repeat(REFRESH_MILLIS, lookUp);
