// The console. It asks its node for the cluster every two seconds, and passes the answer to the parts of the page.
import { addSample, latestRates, showCharts } from './charts.js';
import { findKey } from './key.js';
import { ask, byId, bytes, clock, compact, count, html, micros, plural, repeat, update } from './page.js';
import { colours, ringDigest, setRing, showNodes } from './ring.js';

const CLUSTER_MILLIS = 2_000;
const SLOW_LOG_MILLIS = 5_000;
const MOST_NOTICES = 8;
const MOST_MOVES = 8;
const NAMES = new Intl.Collator('en', { numeric: true });

/** The latest answer of the route "cluster". */
let cluster = null;
let answeredAtMillis = null;
/** The id of the node that the user has chosen. */
let chosen = null;

const cell = text => html('td', {}, text);
const number = text => html('td', { class: 'number' }, text);
const remark = (columns, text) => [html('tr', {}, html('td', { colspan: columns, class: 'help remark' }, text))];

function showSummary({ name, self, nodes, replicas, notices }) {
  const up = nodes.filter(node => !['down', 'suspect'].includes(node.state)).length;
  byId('summary').textContent =
    `${up} of ${plural(nodes.length, 'node')} up · N = ${replicas} · cluster ${name}, as ${self} sees it`;
  document.title = `${notices.some(notice => notice.kind === 'trouble') ? '⚠ ' : ''}Torc · ${name}`;
  const more = notices.length - MOST_NOTICES;
  const shown = more > 0 ? [...notices.slice(0, MOST_NOTICES), { kind: 'advice', text: `and ${more} more` }] : notices;
  update(byId('notices'), shown.map(({ kind, text }) =>
    html('li', { class: `notice ${kind}` }, html('strong', {}, kind), ' ', text)));
}

function nodeRow(node, colour) {
  const { requests, p99, hints } = latestRates(node.id);
  const button = html('button', { 'data-node': node.id, 'aria-pressed': node.id === chosen },
    html('span', { class: `swatch ${colour} ${node.state}` }), node.name);
  return html('tr', {}, html('th', { scope: 'row' }, button), cell(html('span', { class: `state ${node.state}` }, node.state)),
    cell(node.zone), cell(node.address), number(count(node.slots)), number(count(node.keys)), number(bytes(node.diskBytes)),
    number(count(node.figures?.clients)), number(compact(requests)), number(micros(p99)),
    number(micros(node.figures?.syncMicros || null)), number(count(hints)));
}

/** In a list that is too long to see at once, the nodes that are not up come first. */
function showTable({ nodes }) {
  const colour = colours(nodes);
  const ordered = nodes.length > 10 ? nodes.toSorted((a, b) => (a.state === 'up') - (b.state === 'up')) : nodes;
  update(byId('nodes'), ordered.map(node => nodeRow(node, colour.get(node.id))));
}

function showLayout({ roundTrips, tolerance }) {
  const { between = 'nodes', names = [], micros: times, longest } = roundTrips ?? {};
  byId('layout').hidden = !roundTrips && tolerance.length === 0;
  byId('between').textContent = `between ${between}${longest
    ? `, as medians. The longest is ${micros(longest.micros)}, from ${longest.from} to ${longest.to}` : ''}`;
  update(byId('targets'),
    [html('tr', {}, html('th', {}, 'from'), ...names.map(name => html('th', { class: 'number' }, name)))]);
  update(byId('round-trips'), names.map((name, from) => html('tr', {}, html('th', { scope: 'row' }, name),
    ...times[from].map(time => number(micros(time < 0 ? null : time))))));
  update(byId('tolerance'), tolerance.map(line => html('p', {}, line)));
}

function showChange({ topology, nodes }) {
  update(byId('topology'), topology.map(line => html('li', {}, line)));
  const receiving = nodes.filter(node => node.slotsComing > 0).toSorted((a, b) => b.slotsComing - a.slotsComing);
  update(byId('moves'), receiving.slice(0, MOST_MOVES).map(({ name, slots, slotsComing }) =>
    html('label', {}, name, html('progress', { value: slots, max: slots + slotsComing }),
      html('span', { class: 'help' }, `${plural(slotsComing, 'slot')} to come`))));
}

function showHotKeys({ hotKeys }) {
  const row = ({ key, isCut, database, requestsPerSecond }) => html('tr', {},
    html('td', { class: 'wide', title: key }, database === 0 ? '' : `db ${database} `,
      isCut ? html('code', {}, `${key}…`) : html('button', { 'data-key': key, 'data-db': database }, html('code', {}, key))),
    number(compact(requestsPerSecond)));
  update(byId('hot'), hotKeys.length > 0 ? hotKeys.map(row) : remark(2, 'No key stands out.'));
}

function show() {
  const node = cluster.nodes.find(it => it.id === chosen);
  chosen = node?.id ?? null;
  byId('scope').textContent = node ? `of ${node.name}` : 'of all nodes';
  [showSummary, showTable, showLayout, showChange, showHotKeys].forEach(part => part(cluster));
  showNodes(cluster.nodes, chosen);
  showCharts(chosen);
}

/** Returns null if the node does not answer. The page then keeps what it shows, and says so. */
async function askCluster() {
  try {
    const answer = await ask('cluster');
    if (answer.ring !== ringDigest()) {
      setRing(await ask('ring'));
    }
    answeredAtMillis = Date.now();
    return answer;
  } catch (failure) {
    const since = answeredAtMillis ? ` The page shows the state of ${clock(answeredAtMillis)}.` : '';
    update(byId('lost'), [new Text(`This node does not answer: ${failure.message}.${since} Each other node has this console too.`)]);
    return null;
  }
}

async function refresh() {
  const answer = await askCluster();
  byId('lost').hidden = Boolean(answer);
  if (answer) {
    cluster = { ...answer, nodes: answer.nodes.toSorted((a, b) => NAMES.compare(a.name, b.name)) };
    addSample(cluster.nodes);
    show();
  }
}

function slowRow({ node, endedAtMillis, command, micros: times }) {
  const parts = Object.entries(times).toSorted(([, a], [, b]) => b - a);
  return html('tr', {}, cell(clock(endedAtMillis)), cell(node),
    html('td', { class: 'wide', title: command }, html('code', {}, command)),
    number(micros(parts.reduce((sum, [, time]) => sum + time, 0))),
    html('td', { title: parts.map(([name, time]) => `${name} ${micros(time)}`).join(', ') }, parts[0][0]));
}

async function refreshSlowLog() {
  const rows = await ask('slow').then(
    ({ entries }) => entries.length > 0 ? entries.map(slowRow) : remark(5, 'No command was slow.'),
    failure => remark(5, failure.message));
  update(byId('slow'), rows);
}

document.addEventListener('click', event => {
  const { node, key, db } = event.target.closest('[data-node], [data-key]')?.dataset ?? {};
  if (node) {
    chosen = node === chosen ? null : node;
    show();
  } else if (key) {
    findKey(key, db);
  }
});
document.addEventListener('keydown', event => {
  if (event.key === 'Escape' && chosen) {
    chosen = null;
    show();
  }
});
repeat(CLUSTER_MILLIS, refresh);
repeat(SLOW_LOG_MILLIS, refreshSlowLog);
