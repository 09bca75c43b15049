// The tables and the chart of all servers.
'use strict';
const fs = require('node:fs');
const { lineChart } = require('../chart');
const { sum } = require('../processes');
const { Table } = require('../table');
const { appendTo } = require('./recorder');

const LATENCY_PANELS = {
  'GET p99': 'p99 of GET, ms', 'SET p99': 'p99 of SET, ms', 'ordered p99': 'p99 of ordered commands, ms',
  'max ms': 'longest wait, ms',
};
const PANELS = {
  ...LATENCY_PANELS, 'requests/s': 'requests a second', errors: 'errors', cores: 'CPU time, cores',
  batch: 'requests in a batch', tombstones: 'tombstones of a node', overdue: 'overdue expiries',
  'memory MiB': 'memory of a node, MiB', 'disk MiB': 'disk of a node, MiB',
};

const mean = values => sum(values) / values.length;
const max = values => Math.max(...values);
const OVER_A_SPAN = { errors: sum, wrong: sum, 'max ms': max, overdue: max };

class Report {
  #options;
  /** For each server, the labels and figures of its minutes. */
  #minutes = new Map();
  #recorders = [];
  /** It has only the servers whose final checks have ended. */
  #finalOverdue = new Map();

  constructor(options) {
    this.#options = options;
    if (options.journal) {
      fs.writeFileSync(options.journal, '');
    }
  }

  /** It also draws the chart, so that an interrupted run has one. */
  addMinute(labels, figures) {
    const { server, minute, events } = labels;
    this.#minutes.set(server, [...this.#minutes.get(server) ?? [], { labels, figures }]);
    new Table().report({ server, minute: `minute ${minute} ${events}`.trim() },
      Object.fromEntries(Object.entries(figures).filter(([, value]) => Number.isFinite(value))));
    appendTo(this.#options.journal, { type: 'minute', ...labels, ...figures });
    fs.writeFileSync(this.#options.chart, this.#chart());
  }

  addServer(recorder) {
    this.#recorders.push(recorder);
  }

  addResult({ server, totals }, overdue) {
    this.#finalOverdue.set(server, overdue);
    appendTo(this.#options.journal, { type: 'result', server, ...totals, overdue });
  }

  #chart() {
    const { interval, load } = this.#options;
    const series = [...this.#minutes.keys()];
    const marked = series.findLast(name => !name.startsWith('redis')) ?? series[0];
    const events = this.#minutes.get(marked).map(({ labels }) => labels.events.split(' '));
    const marks = events
      .map((names, i) => ({ step: i + 1, name: names.filter(it => !events[i - 1]?.includes(it)).join() }))
      .filter(mark => mark.name);
    return lineChart({
      title: `One application at ${load} % of its rates`, series, marks,
      panels: Object.entries(PANELS).map(([column, title]) => ({
        title, isLogarithmic: column in LATENCY_PANELS,
        lines: [...this.#minutes.values()].map(rows => rows.map(row => row.figures[column])),
      })),
      note: `The horizontal axis counts ${interval === 60 ? 'minutes' : `intervals of ${interval} s`}.`
        + (marks.length > 0 ? ` A vertical line is the start of an event on ${marked}.` : ''),
    });
  }

  #spans() {
    const table = new Table();
    for (const { text, first, last } of this.#options.spans) {
      this.#minutes.forEach((rows, server) => {
        const values = column => rows.slice(first - 1, last).map(row => row.figures[column]).filter(Number.isFinite);
        table.add({ minutes: text, server }, Object.fromEntries(Object.keys(rows[0].figures)
          .map(column => [column, (OVER_A_SPAN[column] ?? mean)(values(column))])));
      });
    }
    ['redis', 'redis3', 'former3'].forEach(server => table.compare('cores', server, () => ({ server })));
    const [{ text: minutes }] = this.#options.spans;
    return table.compare('cores', minutes, () => ({ minutes }));
  }

  print() {
    this.#minutes.forEach((rows, server) => {
      rows.reduce((table, { labels, figures }) => table.add(labels, figures), new Table()).print();
      const absent = Object.keys(PANELS).filter(column => !rows.some(row => Number.isFinite(row.figures[column])));
      if (absent.length > 0) {
        console.log(`\nNot available on ${server}: ${absent.join(', ')}`);
      }
    });
    if (this.#minutes.size > 0) {
      console.log(`\nThe chart is in ${this.#options.chart}.`);
      console.log('\nMeans of the minutes; sums for errors and wrong; maxima for max ms and overdue:');
      this.#spans().print();
    }
    this.#printResults();
  }

  #printResults() {
    const [errors, results] = [new Table(), new Table()];
    for (const { server, totals, errorGroups } of this.#recorders) {
      errorGroups.forEach(({ labels, commands, ...figures }) =>
        errors.add({ server, ...labels, commands: [...commands].sort().join(', ') }, figures));
      results.add({ server, 'final checks': this.#finalOverdue.has(server) ? 'made' : 'not made' },
        { ...totals, 'overdue at the end': this.#finalOverdue.get(server) });
    }
    if (this.#recorders.some(recorder => recorder.totals.errors > 0)) {
      errors.print();
    }
    if (this.#recorders.length > 0) {
      results.print();
    }
  }
}

module.exports = { Report };
