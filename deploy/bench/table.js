// The form in which all benchmarks print their figures.
'use strict';
const { sum } = require('./processes');

function median(numbers) {
  const sorted = [...numbers].sort((a, b) => a - b);
  return (sorted[(sorted.length - 1) >> 1] + sorted[sorted.length >> 1]) / 2;
}

/** Small figures have two decimals, and small times three. A count has none. */
function format(column, value) {
  const size = Math.abs(value);
  const isCount = /^(errors|pauses|requests|keys|records|jobs |wrong|checked|undecided|overdue|tombstones$)/.test(column);
  const digits = isCount || size >= 100 ? 0 : size >= 10 ? 1 : size >= 1 || !/(^| )m?s$/.test(column) ? 2 : 3;
  return Number.isFinite(value)
    ? value.toLocaleString('en-US', { minimumFractionDigits: digits, maximumFractionDigits: digits })
    : '';
}

/** A row has labels and figures. Rounds with the same labels share a row, with their median. Errors add up. */
class Table {
  #rows = new Map();
  #columns = [];
  #derived = new Map();

  add(labels, figures) {
    const key = JSON.stringify(labels);
    this.#rows.set(key, { labels, rounds: [...this.#rows.get(key)?.rounds ?? [], figures] });
    this.#columns.push(...Object.keys(figures).filter(column => !this.#columns.includes(column)));
    return this;
  }

  /** Also prints the row at once, so that a later failure of a long run does not lose it. */
  report(labels, figures) {
    const cells = Object.entries(figures).map(([column, value]) => `${column} = ${format(column, value)}`);
    console.error(`${Object.values(labels).join(', ')}: ${cells.join('; ')}`);
    return this.add(labels, figures);
  }

  /** NaN if there is no such figure. */
  figure(labels, column) {
    if (this.#derived.has(column)) {
      return this.#derived.get(column)(labels);
    }
    const values = this.#rows.get(JSON.stringify(labels))?.rounds.map(round => round[column]) ?? [NaN];
    return column === 'errors' ? sum(values) : median(values);
  }

  /** Adds a column to the right of another one and of its ratios. */
  derive(after, column, compute) {
    let index = this.#columns.indexOf(after) + 1;
    while (this.#columns[index]?.startsWith('×')) {
      index++;
    }
    // Ratios of different figures may have the same title.
    const id = column.startsWith('×') ? `${column}\n${after}` : column;
    this.#columns.splice(index, 0, id);
    this.#derived.set(id, compute);
    return this;
  }

  /** Adds the ratio of a figure to that of another row. `other` returns the labels that differ there, if it exists. */
  compare(column, title, other) {
    return this.derive(column, `× ${title}`, labels => {
      const base = { ...labels, ...other(labels) };
      const isOther = JSON.stringify(base) !== JSON.stringify(labels);
      return isOther ? this.figure(labels, column) / this.figure(base, column) : NaN;
    });
  }

  /** Prints Markdown. Columns without figures are left out. */
  print(write = console.log) {
    const rows = [...this.#rows.values()].map(row => row.labels);
    const labels = Object.keys(rows[0] ?? { 'no figures': '' }).map(name => [name, ...rows.map(row => String(row[name]))]);
    const figures = this.#columns.map(id => [id, id.split('\n')[0]])
      .map(([id, title]) => [title, ...rows.map(row => format(title, this.figure(row, id)))])
      .filter(cells => cells.slice(1).some(Boolean));
    const columns = [...labels, ...figures].map((cells, index) => {
      const width = Math.max(2, ...cells.map(cell => cell.length));
      const isLabel = index < labels.length;
      const [title, ...rest] = cells.map(cell => isLabel ? cell.padEnd(width) : cell.padStart(width));
      return [title, (isLabel ? '' : ':').padStart(width, '-'), ...rest];
    });
    write(`\n${columns[0].map((_, line) => `| ${columns.map(cells => cells[line]).join(' | ')} |`).join('\n')}`);
  }
}

/** Runs the warm-ups and then the rounds. `round` gets the table for its figures, and whether it is a warm-up. */
async function inRounds(table, { warmUps, rounds }, round) {
  for (let i = 1 - warmUps; i <= rounds; i++) {
    console.error(i > 0 ? `round ${i} of ${rounds}` : `warm-up ${i + warmUps} of ${warmUps}`);
    if (i > 0) {
      await round(table, false);
    } else {
      const warmUp = new Table();
      await round(warmUp, true);
      warmUp.print(console.error);
    }
  }
  return table;
}

module.exports = { Table, inRounds };
