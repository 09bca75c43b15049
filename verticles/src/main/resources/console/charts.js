// The charts. Nodes report counts since their start, and this file keeps the rates of the last minutes.
import uPlot from './uplot.js';
import { byId, bytes, clock, compact, html, micros } from './page.js';

const KEPT_SECONDS = 900;
const FIRST_SECONDS = 60;
/** After a longer pause, such as that of a tab in the background, the lines have a gap. */
const GAP_SECONDS = 20;
const HEIGHT = 112;
const CHARTS = [
  { id: 'requests', title: 'Requests/s', lines: ['requests'], format: compact, help: 'Commands that nodes have answered' },
  { id: 'latency', title: 'Latency max · p99 · p50', lines: ['max', 'p99', 'p50'], format: micros, isLogarithmic: true,
    help: 'From reading a command to answering it' },
  { id: 'errors', title: 'Errors/s', lines: ['errors'], format: compact, help: 'Commands that were answered with an error' },
  { id: 'disk', title: 'Disk', lines: ['disk'], format: bytes, help: 'The size of the data directories' },
  { id: 'hints', title: 'Hints', lines: ['hints'], format: compact, help: 'Writes that wait for a replica that has missed them' },
  { id: 'repairs', title: 'Repairs/s', lines: ['repairs'], format: compact, help: 'Records that reach a replica late' },
];

/** Each has its time, the rates of the cluster, and those of each node by its id. */
let samples = [];
let before = new Map();
let chosen = null;

/** @param calls pairs of a time and the number of commands that took it */
function percentile(calls, share) {
  let left = share * calls.reduce((sum, [, number]) => sum + number, 0);
  return left > 0 ? calls.toSorted(([a], [b]) => a - b).find(([, number]) => (left -= number) <= 0)[0] : null;
}

/** What a node has done between two reports. Null if one is missing, or if the node has restarted between them. */
function difference(earlier, now) {
  if (!earlier || !now || earlier.startedAtMillis !== now.startedAtMillis || now.steadyMillis <= earlier.steadyMillis) {
    return null;
  }
  const rate = name => 1000 * (now[name] - earlier[name]) / (now.steadyMillis - earlier.steadyMillis);
  const calls = Object.entries(now.durations).map(([time, number]) => [+time, number - (earlier.durations[time] ?? 0)]);
  return { requests: rate('requests'), errors: rate('errors'), repairs: rate('repairs'), calls };
}

function rates(nodes) {
  const done = nodes.map(node => difference(before.get(node.id), node.figures)).filter(Boolean);
  const sum = values => values.length > 0 ? values.reduce((a, b) => a + b) : null;
  const calls = done.flatMap(it => it.calls);
  return {
    ...Object.fromEntries(['requests', 'errors', 'repairs'].map(name => [name, sum(done.map(it => it[name]))])),
    p50: percentile(calls, 0.5),
    p99: percentile(calls, 0.99),
    max: percentile(calls, 1),
    disk: sum(nodes.map(node => node.diskBytes)),
    hints: sum(nodes.filter(node => node.figures).map(node => node.figures.hints)),
  };
}

export function addSample(nodes) {
  const time = Date.now() / 1000;
  if (time - samples.at(-1)?.time > GAP_SECONDS) {
    samples.push({ time: time - 1, all: {}, byNode: new Map() });
    before = new Map();
  }
  samples = samples.filter(sample => sample.time > time - KEPT_SECONDS && sample.time < time);
  samples.push({ time, all: rates(nodes), byNode: new Map(nodes.map(node => [node.id, rates([node])])) });
  before = new Map(nodes.map(node => [node.id, node.figures]));
}

export const latestRates = id => samples.at(-1).byNode.get(id);

/** The figure above a chart is the latest one, or the one under the pointer. */
function showValue(chart, plot) {
  const at = plot.cursor.idx ?? plot.data[0].length - 1;
  chart.value.textContent = plot.data.slice(1).map(line => chart.format(line[at])).join(' · ');
}

function shownTimes() {
  const last = samples.at(-1)?.time ?? Date.now() / 1000;
  return [Math.min(samples[0]?.time ?? last, last - FIRST_SECONDS), last];
}

/** A line needs two values. So a value between two gaps is drawn as a point. */
const lonePoints = (plot, line) => plot.data[line]
  .flatMap((value, i, all) => value != null && all[i - 1] == null && all[i + 1] == null ? [i] : []);

/** A spike may be a thousand times the usual latency, and both must be visible. */
const LOGARITHMIC = {
  distr: 3,
  range: (_, least, most) => [10 ** Math.floor(Math.log10(least ?? 100)), 10 ** Math.ceil(Math.log10(1.1 * (most ?? 100)))],
};
const POWERS_OF_TEN = {
  splits: (_, axis, least, most) => [0, 1, 2, 3, 4, 5, 6, 7, 8, 9].map(power => 10 ** power)
    .filter(value => value >= least && value <= most),
  filter: (_, all) => all,
};

function create(chart) {
  chart.value = html('output', { 'aria-live': 'off' }, '–');
  const area = html('div', { 'aria-hidden': 'true' });
  byId('charts').append(html('figure', { id: `chart-${chart.id}`, title: chart.help },
    html('figcaption', {}, html('span', {}, chart.title), chart.value), area));
  const colour = name => () => getComputedStyle(document.body).getPropertyValue(name);
  const axis = { stroke: colour('--muted'), font: '11px system-ui', ticks: { show: false }, gap: 3 };
  const plot = new uPlot({
    width: 200, height: HEIGHT, legend: { show: false }, padding: [8, 4, 0, 0],
    cursor: { y: false, drag: { x: false }, sync: { key: 'time' } },
    scales: {
      x: { range: shownTimes },
      y: chart.isLogarithmic ? LOGARITHMIC : { range: (_, least, most) => [0, Math.max(1, most * 1.15)] },
    },
    axes: [
      { ...axis, size: 22, gap: 7, space: 70, grid: { show: false }, values: (_, times) => times.map(time => clock(1000 * time)) },
      { ...axis, size: 52, space: 24, grid: { stroke: colour('--line'), width: 1 }, values: (_, all) => all.map(chart.format),
        ...chart.isLogarithmic ? POWERS_OF_TEN : {} },
    ],
    series: [{}, ...chart.lines.map((_, i) =>
      ({ stroke: colour(`--c${i}`), fill: i === 0 ? colour('--area') : undefined, width: 1.5,
        points: { show: false, filter: lonePoints, size: 5, fill: colour(`--c${i}`) } }))],
    hooks: { setCursor: [self => showValue(chart, self)] },
  }, [[], ...chart.lines.map(() => [])], area);
  new ResizeObserver(() => plot.setSize({ width: area.clientWidth, height: HEIGHT })).observe(area);
  return plot;
}

const plots = CHARTS.map(create);

/** @param id of a node; null for the whole cluster */
export function showCharts(id) {
  chosen = id;
  const shown = samples.map(sample => chosen ? sample.byNode.get(chosen) : sample.all);
  CHARTS.forEach((chart, i) => {
    plots[i].setData([samples.map(sample => sample.time), ...chart.lines.map(line => shown.map(it => it?.[line] ?? null))]);
    showValue(chart, plots[i]);
  });
}

matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => showCharts(chosen));
