// The console. It asks its node for the cluster every two seconds, and passes the answer to the parts of the page.
import { addSample, latestRates, showCharts } from './charts.js';
import { findKey } from './key.js';
import { showFailure, showNotices } from './notices.js';
import { ask, byId, bytes, compact, count, html, micros, plural, repeat, update } from './page.js';
import { colours, ringDigest, setRing, showNodes } from './ring.js';
import './slow.js';

const CLUSTER_MILLIS = 2_000;
/** A frozen node accepts the connection, and never answers. */
const CLUSTER_TIMEOUT_MILLIS = 6_000;
const MOST_MOVES = 8;
const NAMES = new Intl.Collator('en', { numeric: true });

/** The latest answer of the route "cluster", with its time. */
let cluster = null;
/** The id of the node that the user has chosen. */
let chosen = null;

const cell = text => html('td', {}, text);
const number = text => html('td', { class: 'number' }, text);
const remark = (columns, text) => [html('tr', {}, html('td', { colspan: columns, class: 'help remark' }, text))];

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

/** As torc status lists them. */
function showRepairs({ nodes }) {
  const behind = nodes.filter(node => node.figures?.slotsBehind > 0)
    .map(({ name, figures }) => `${name} is catching up: ${plural(figures.slotsBehind, 'slot')} left.`);
  const hints = nodes.flatMap(({ name, figures }) => Object.entries(figures?.hintsFor ?? {})
    .filter(([, number]) => number > 0).map(([target, number]) => ({ holder: name, target, number })));
  const waiting = [...Map.groupBy(hints, hint => hint.target)].map(([target, held]) =>
    `Hints wait for ${target}: ${held.map(({ holder, number }) => `${count(number)} at ${holder}`).join(', ')}.`);
  update(byId('repairs'), [...behind, ...waiting].map(line => html('li', {}, line)));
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

function showHotKeys({ hotKeys, hiddenHotKeys, isTrusted }) {
  const row = ({ key, isCut, database, requestsPerSecond }) => html('tr', {},
    html('td', { class: 'wide' }, database === 0 ? '' : `db ${database} `, ...isCut
      ? [html('code', {}, `${key}…`), ' ', html('span', { class: 'help' }, 'The nodes keep only this part of the name.')]
      : [html('button', { 'data-key': key, 'data-db': database }, html('code', {}, key))]),
    number(compact(requestsPerSecond)));
  const hidden = hiddenHotKeys > 0 ? remark(2, `${plural(hiddenHotKeys, 'hot key')} not shown: ${isTrusted
    ? 'this user lacks the right to read' : 'without a password, keys appear only under the address of the node'}.`) : [];
  const rows = [...hotKeys.map(row), ...hidden];
  update(byId('hot'), rows.length > 0 ? rows : remark(2, 'No key stands out.'));
}

function show() {
  const node = cluster.nodes.find(it => it.id === chosen);
  chosen = node?.id ?? null;
  byId('scope').textContent = node ? `of ${node.name}` : 'of all nodes';
  [showNotices, showTable, showRepairs, showLayout, showChange, showHotKeys].forEach(part => part(cluster));
  showNodes(cluster.nodes, chosen);
  showCharts(chosen);
}

/** Returns null without an answer. The page then keeps what it shows, and names the cause. */
async function askCluster() {
  try {
    const answer = await ask('cluster', CLUSTER_TIMEOUT_MILLIS);
    if (answer.ring !== ringDigest()) {
      setRing(await ask('ring'));
    }
    return answer;
  } catch (failure) {
    showFailure(failure, cluster);
    return null;
  }
}

async function refresh() {
  const answer = await askCluster();
  if (answer) {
    const nodes = answer.nodes.toSorted((a, b) => NAMES.compare(a.name, b.name));
    cluster = { ...answer, nodes, answeredAtMillis: Date.now() };
    addSample(cluster.nodes);
    show();
  }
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
