// Draws charts as SVG: groups of horizontal bars, or panels of lines over time.
'use strict';

const WIDTH = 760;
const MARGIN = 16;
const LEFT = 230;
const LONGEST_BAR = 440;
const BAR = 15;
const GAP = 12;
const TOP = 84;
const PANEL = { left: 52, width: 300, height: 90, step: 140 };
/** Readers with a colour deficiency can distinguish these. */
const COLOURS = ['#0072b2', '#e69f00', '#009e73', '#cc79a7'];

const escaped = words => words.replace(/[&<>]/g, letter => `&#${letter.charCodeAt(0)};`);
const text = (x, y, words, more = '') => `<text x="${x}" y="${y}"${more}>${escaped(words)}</text>`;
const box = (x, y, width, height, fill) =>
  `<rect x="${x}" y="${y}" width="${width}" height="${height}" fill="${fill}"/>`;

/** The background is white on a dark page too. */
function frame({ title, series, note }, height, body) {
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${WIDTH}" height="${height}" viewBox="0 0 ${WIDTH} ${height}"`
      + ' role="img" font-family="sans-serif" font-size="12" fill="#222">',
    `<title>${escaped(title)}</title>`,
    box(0, 0, WIDTH, height, '#fff'),
    text(MARGIN, 26, title, ' font-size="15" font-weight="bold"'),
    ...series.flatMap((name, index) =>
      [box(MARGIN, 38 + index * 18, 12, 12, COLOURS[index]), text(MARGIN + 18, 48 + index * 18, name)]),
    ...body,
    text(MARGIN, height - 12, note, ' fill="#555"'),
    '</svg>\n',
  ].join('\n');
}

function group({ label, values }, top, scaled) {
  const greatest = Math.max(1, ...scaled);
  return [text(LEFT - 10, top + values.length * BAR / 2 + 4, label, ' text-anchor="end"'),
    ...values.flatMap((value, index) => {
      const [y, width] = [top + index * BAR, Math.round(LONGEST_BAR * value / greatest)];
      return [box(LEFT, y, width, BAR - 1, COLOURS[index]),
        text(LEFT + width + 6, y + BAR - 3, Math.round(value).toLocaleString('en-US'))];
    })];
}

/**
 * Each row has a `label`, and one of its `values` for each series. Without `hasOneScale`, each row has its own scale.
 */
function barChart({ title, series, rows, note, hasOneScale = false }) {
  const step = series.length * BAR + GAP;
  const height = TOP + rows.length * step + 24;
  return frame({ title, series, note }, height,
    rows.flatMap((row, index) =>
      group(row, TOP + index * step, (hasOneScale ? rows : [row]).flatMap(each => each.values))));
}

/** Returns the labelled values of an axis, and the place of a value on it, from 0 to 1. */
function axisOf({ lines, isLogarithmic }) {
  const max = Math.max(0, ...lines.flat().filter(Number.isFinite)) || 1;
  const power = 10 ** Math.floor(Math.log10(max));
  if (isLogarithmic) {
    const high = Math.max(10, 10 * power);
    const levels = Array.from({ length: Math.round(Math.log10(high)) + 1 }, (_, exponent) => 10 ** exponent);
    return { levels, place: value => Math.log(Math.max(1, value)) / Math.log(high) };
  }
  const high = Math.ceil(max / power) * power;
  return { levels: [0, high / 2, high], place: value => value / high };
}

function panel(figure, left, top, marks, steps) {
  const { levels, place } = axisOf(figure);
  const bottom = top + PANEL.height;
  const x = step => (left + PANEL.width * (step - 1) / Math.max(1, steps - 1)).toFixed(1);
  const point = (value, index) => `${x(index + 1)} ${(bottom - PANEL.height * place(value)).toFixed(1)}`;
  // With h0, a value between two gaps shows as a dot.
  const course = values => values.map((value, index) =>
    Number.isFinite(value) ? `${Number.isFinite(values[index - 1]) ? 'L' : 'M'}${point(value, index)}h0` : '').join('');
  const label = value => text(left - 5, Math.round(bottom + 4 - PANEL.height * place(value)),
    value.toLocaleString('en-US', { notation: 'compact' }), ' text-anchor="end"');
  const ticks = new Set([0, 1, 2, 3, 4].map(quarter => Math.max(1, Math.round(steps * quarter / 4))));
  return [
    text(left, top - 7, figure.title + (figure.isLogarithmic ? ' (logarithmic)' : ''), ' font-weight="bold"'),
    box(left, top, PANEL.width, PANEL.height, '#f4f4f4'),
    ...figure.lines.flat().some(Number.isFinite)
      ? levels.map(label)
      : [text(left + 8, top + 18, 'not available')],
    ...[...ticks].map(step => text(x(step), bottom + 15, String(step), ' text-anchor="middle"')),
    ...marks.flatMap(({ step, name }) => [box(x(step), top, 1, PANEL.height, '#ccc'),
      text(-top - 2, x(step) - 2, name, ' transform="rotate(-90)" text-anchor="end" font-size="9" fill="#666"')]),
    ...figure.lines.map((values, index) => `<path d="${course(values)}" fill="none" stroke="${COLOURS[index]}"`
      + ' stroke-width="2" stroke-linecap="round" stroke-linejoin="round"/>'),
  ];
}

/** Each panel has a `title`, and one of its `lines` for each series. NaN is a gap. A mark names a step, from 1 on. */
function lineChart({ title, series, panels, marks, note }) {
  const top = 70 + series.length * 18;
  const steps = Math.max(...panels[0].lines.map(values => values.length));
  return frame({ title, series, note }, top + Math.ceil(panels.length / 2) * PANEL.step,
    panels.flatMap((figure, index) =>
      panel(figure, PANEL.left + index % 2 * WIDTH / 2, top + (index >> 1) * PANEL.step, marks, steps)));
}

module.exports = { barChart, lineChart };
