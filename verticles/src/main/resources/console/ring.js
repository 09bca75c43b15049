// The picture of the ring: a band of slots for each replica, and inside them the nodes, grouped by zone.
import { byId, count, svg, update } from './page.js';

const SLOTS = 16_384;
const COLOURS = 8;
/** With more nodes or zones than this, their names would overlap. */
const MOST_NAMES = 16;
/** The shortest arc that stands out, as a part of the circle. */
const VISIBLE = 0.002;
const RADIUS = { motion: 240, bands: 232, inner: 184, zoneNames: 163, zones: 150, nodes: 126 };

const [bands, stressed, motion, zones, pointer, dots] = ['bands', 'stressed', 'motion', 'zones', 'pointer', 'dots']
  .map(name => byId('ring').appendChild(svg('g', { class: name })));

/** The answer of the route "ring", and one path for each of its nodes. */
let ring = { digest: null, nodes: [], ranges: [] };
let paths = [];
/** For each of these nodes its ranges, each long enough to be seen among those of many nodes. */
let marks = [];
let nodes = [];
/** The id of the node that the user has chosen. */
let chosen = null;
/** The slot and the replicas of the key that the user has typed. */
let key = null;

/** @param turn 0 to 1, clockwise from the top */
const point = (turn, radius) =>
  [radius * Math.sin(2 * Math.PI * turn), -radius * Math.cos(2 * Math.PI * turn)].map(value => +value.toFixed(2));

/** It has two halves, because one arc cannot be a whole circle. */
function arc(from, to, radius) {
  const until = turn => `A${radius} ${radius} 0 0 ${to > from ? 1 : 0} ${point(turn, radius)}`;
  return `M${point(from, radius)}${Math.abs(to - from) > 0.5 ? until((from + to) / 2) : ''}${until(to)}`;
}

const visibleArc = (from, to, radius) => arc(from, Math.max(to, from + VISIBLE), radius);

/** The class of each node's colour, by its id. Many nodes have the colours of their zones. */
export function colours(all) {
  const group = node => all.length > COLOURS ? node.zone : node.id;
  const groups = [...new Set(all.map(group))];
  return new Map(all.map(node => [node.id, `c${groups.indexOf(group(node)) % COLOURS}`]));
}

export const ringDigest = () => ring.digest;

export function setRing(answer) {
  ring = answer;
  const replicas = ring.ranges.reduce((most, [, owners]) => Math.max(most, owners.length), 1);
  const width = (RADIUS.bands - RADIUS.inner) / replicas;
  const arcs = ring.nodes.map(() => []);
  const moving = [];
  ring.ranges.forEach(([first, owners, next], i) => {
    const [from, to] = [first / SLOTS, (ring.ranges[i + 1]?.[0] ?? SLOTS) / SLOTS];
    owners.forEach((node, place) => arcs[node].push([from, to, RADIUS.bands - (place + 0.5) * width]));
    if (next.length > 0) {
      moving.push(visibleArc(from, to, RADIUS.motion));
    }
  });
  const band = shape => parts => ({ d: parts.map(part => shape(...part)).join(''), 'stroke-width': width * 0.88 });
  paths = arcs.map(band(arc)).map(attributes => svg('path', attributes));
  marks = ring.nodes.length > COLOURS ? arcs.map(band(visibleArc)) : [];
  bands.replaceChildren(...paths);
  motion.replaceChildren(...moving.length > 0 ? [svg('path', { d: moving.join('') })] : []);
  draw();
}

export function showNodes(all, chosenId) {
  nodes = all;
  chosen = chosenId;
  draw();
}

/** @param found the answer of the route "key"; null for none */
export function showKey(found) {
  key = found;
  draw();
}

function draw() {
  const colour = colours(nodes);
  const states = new Map(nodes.map(node => [node.id, node.state]));
  const styles = ring.nodes.map(id =>
    `${colour.get(id) ?? 'c0'} ${states.get(id) ?? 'down'}${chosen && chosen !== id ? ' faint' : ''}`);
  paths.forEach((path, i) => path.getAttribute('class') === styles[i] || path.setAttribute('class', styles[i]));
  update(stressed, marks.flatMap((mark, i) =>
    ring.nodes[i] === chosen || states.get(ring.nodes[i]) === 'down' ? [svg('path', { ...mark, class: styles[i] })] : []));
  byId('colouring').textContent = nodes.length > COLOURS ? 'its zone' : 'its node';
  const ordered = nodes.toSorted((a, b) => a.zone.localeCompare(b.zone));
  const turns = new Map(ordered.map((node, i) => [node.id, (i + 0.5) / nodes.length]));
  update(zones, zoneArcs(ordered));
  update(pointer, keyPointer(turns));
  update(dots, ordered.map(node => dot(node, turns.get(node.id), colour.get(node.id))));
}

function zoneArcs(ordered) {
  const names = [...new Set(ordered.map(node => node.zone))];
  return names.flatMap((name, i) => {
    const from = ordered.findIndex(node => node.zone === name) / ordered.length;
    const to = (ordered.findLastIndex(node => node.zone === name) + 1) / ordered.length;
    const gap = Math.min(0.008, (to - from) / 4);
    const label = svg('text', {}, svg('textPath', { href: `#zone-${i}`, startOffset: '50%' }, name && `zone ${name}`));
    // In the lower half, a name runs the other way. Otherwise it would stand on its head.
    const isLow = Math.abs((from + to) / 2 - 0.5) < 0.25;
    const way = isLow ? arc(to, from, RADIUS.zoneNames) : arc(from, to, RADIUS.zoneNames);
    return [svg('path', { d: arc(from + gap, to - gap, RADIUS.zones) }),
      svg('path', { id: `zone-${i}`, class: 'unseen', d: way }),
      ...names.length > MOST_NAMES ? [] : [label]];
  });
}

function keyPointer(turns) {
  const middle = (y, text, style) => svg('text', { y, class: style }, text);
  if (!key) {
    return [middle(0, count(nodes.length), 'large'), middle(20, nodes.length === 1 ? 'node' : 'nodes', 'small')];
  }
  const turn = (key.slot + 0.5) / SLOTS;
  const start = point(turn, RADIUS.inner - 3);
  const lines = key.replicas.filter(replica => turns.has(replica.id)).map(replica =>
    svg('path', { class: 'to-replica', d: `M${start}Q${point(turn, 70)} ${point(turns.get(replica.id), RADIUS.nodes)}` }));
  return [...lines, svg('path', { class: 'slot', d: `M${start}L${point(turn, RADIUS.motion + 6)}` }),
    middle(0, count(key.slot), 'large'), middle(20, 'slot', 'small')];
}

function dot(node, turn, colour) {
  const isLit = chosen === node.id || Boolean(key?.replicas.some(replica => replica.id === node.id));
  const isNamed = nodes.length <= MOST_NAMES || isLit;
  const size = Math.max(isLit || node.state !== 'up' ? 5 : 1.6, Math.min(12, 340 / nodes.length));
  const [cx, cy] = point(turn, RADIUS.nodes);
  const [x, y] = point(turn, RADIUS.nodes - size - 18);
  return svg('g', { class: `${colour} ${node.state}${isLit ? ' lit' : ''}`, 'data-node': node.id },
    svg('title', {}, `${node.name}: ${node.state}`), svg('circle', { cx, cy, r: size }),
    svg('text', { x, y }, isNamed ? node.name : ''));
}
