// The key that the user has typed: its slot, what each of its replicas holds, and the beginning of a large value.
import { ask, byId, bytes, count, html, plural, repeat, update } from './page.js';
import { showKey } from './ring.js';

const DATABASES = 16;
const TYPING_MILLIS = 200;
const REFRESH_MILLIS = 2_000;
/** Elements can change without a new write of their key. */
const CONTENT_MILLIS = 10_000;
const UNITS = { string: 'byte', hash: 'field', set: 'member', zset: 'member', list: 'element', stream: 'entry',
  'ReJSON-RL': 'byte' };
const HELP = 'See its slot, its replicas and what each of them holds. Type other bytes in quotes: "a\\x00b".';

const input = byId('key');
const database = byId('database');
let typing;
/** The answer of the route "content", and for which key and which writes it stands. */
let content = null;

const query = () => input.value && `${new URLSearchParams({ name: input.value, db: database.value })}`;

function sibling({ type, value, bytes: size, isLive, ttlMillis, writtenAtMillis, dot }) {
  const details = [...isLive ? [type] : [], ...size == null ? [] : [bytes(size)],
    new Date(writtenAtMillis).toLocaleString('en-GB'),
    ...ttlMillis == null ? [] : [`expires in ${count(Math.ceil(ttlMillis / 1000))} s`]];
  return html('li', {}, ...value != null ? [html('code', {}, value), ' '] : isLive ? [] : [html('em', {}, type), ' '],
    html('span', { class: 'help', title: `dot ${dot}` }, details.join(', ')));
}

function holding({ error, siblings }) {
  return error || !siblings?.length ? html('em', {}, error || 'nothing') : html('ul', {}, ...siblings.map(sibling));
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

function describeContent({ type, size, rows, error }) {
  if (size == null) {
    return [html('p', { class: 'help' }, `No content: ${error}.`)];
  }
  const amount = `${count(size)} ${size === 1 ? UNITS[type] : `${UNITS[type].replace(/y$/, 'ie')}s`}`;
  const isWhole = UNITS[type] === 'byte' ? !rows?.[0].cells[0].isCut : rows?.length >= size;
  const text = ({ text, isCut }) => html('td', { class: 'held' }, html('code', {}, text), isCut ? '…' : '');
  const row = ({ cells, isCut }) => html('tr', {}, ...cells.map(text), ...isCut ? [html('td', {}, '…')] : []);
  const name = type === 'ReJSON-RL' ? 'document' : type;
  return [html('p', {}, `The ${name} has ${amount} at one replica.${isWhole || error ? '' : ' It begins with:'}`),
    error ? html('p', { class: 'help' }, error) : html('table', {}, html('tbody', {}, ...rows.map(row)))];
}

/** Reads what the replicas have not sent with their versions. A large value is read once for each write. */
async function contentOf(asked, { replicas }) {
  const siblings = (replicas.find(copy => copy.isInSync) ?? replicas.find(copy => copy.siblings))?.siblings ?? [];
  const { type, value, bytes: size, dot } = siblings.find(it => it.isLive) ?? {};
  if (!type || value != null) {
    return null;
  }
  if (content?.asked !== asked || content.dot !== dot
    || (size == null || content.error) && Date.now() - content.atMillis > CONTENT_MILLIS) {
    const answer = await ask(`content?${asked}&${new URLSearchParams({ type })}`)
      .catch(failure => ({ error: failure.message }));
    content = { ...answer, type, asked, dot, atMillis: Date.now() };
  }
  return content;
}

async function lookUp() {
  const asked = query();
  let found = null;
  let text = HELP;
  try {
    found = asked ? await ask(`key?${asked}`) : null;
  } catch (failure) {
    text = failure.status ? failure.message : 'The node does not answer.';
  }
  const held = found && await contentOf(asked, found);
  // The user may have typed on meanwhile.
  if (asked === query()) {
    showKey(found);
    update(byId('found'), found ? describe(found) : [html('p', { class: 'help' }, text)]);
    update(byId('content'), held ? describeContent(held) : []);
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
