// Draws a bar chart as SVG: a group of horizontal bars for each row, on a linear scale.
'use strict';

const WIDTH = 760;
const MARGIN = 16;
const LEFT = 230;
const LONGEST_BAR = 440;
const BAR = 15;
const GAP = 12;
const TOP = 84;
/** Readers with a colour deficiency can distinguish these. */
const COLOURS = ['#0072b2', '#e69f00'];

const escaped = words => words.replace(/[&<>]/g, letter => `&#${letter.charCodeAt(0)};`);
const text = (x, y, words, more = '') => `<text x="${x}" y="${y}"${more}>${escaped(words)}</text>`;
const box = (x, y, width, height, fill) =>
  `<rect x="${x}" y="${y}" width="${width}" height="${height}" fill="${fill}"/>`;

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
 * The background is white on a dark page too.
 */
function barChart({ title, series, rows, note, hasOneScale = false }) {
  const step = series.length * BAR + GAP;
  const height = TOP + rows.length * step + 24;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${WIDTH}" height="${height}" viewBox="0 0 ${WIDTH} ${height}"`
      + ' role="img" font-family="sans-serif" font-size="12" fill="#222">',
    `<title>${escaped(title)}</title>`,
    box(0, 0, WIDTH, height, '#fff'),
    text(MARGIN, 26, title, ' font-size="15" font-weight="bold"'),
    ...series.flatMap((name, index) =>
      [box(MARGIN, 38 + index * 18, 12, 12, COLOURS[index]), text(MARGIN + 18, 48 + index * 18, name)]),
    ...rows.flatMap((row, index) =>
      group(row, TOP + index * step, (hasOneScale ? rows : [row]).flatMap(each => each.values))),
    text(MARGIN, height - 12, note, ' fill="#555"'),
    '</svg>\n',
  ].join('\n');
}

module.exports = { barChart };
