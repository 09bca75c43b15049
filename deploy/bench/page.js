// The part of a page of the manual that a benchmark writes.
'use strict';
const fs = require('node:fs');
const os = require('node:os');
const path = require('node:path');
const { CORES, Failure } = require('./processes');

const MACHINE = `${CORES.length} cores of ${os.cpus()[0].model.trim()}`;

class PagePart {
  /** Refuses a page without the two comments, before the run has begun. */
  constructor(page, benchmark) {
    const [begin, end] = ['begin', 'end'].map(side => `<!-- ${benchmark}: ${side} -->`);
    Object.assign(this, { page, pattern: new RegExp(`(?<=${begin}\n).*(?=${end})`, 's') });
    if (!this.pattern.test(fs.readFileSync(page, 'utf8'))) {
      throw new Failure(`--page = ${page} is not allowed; allowed: a page with the comments ${begin} and ${end}`, 2);
    }
  }

  writeBeside(name, text) {
    fs.writeFileSync(path.join(path.dirname(this.page), name), text);
  }

  write(lines) {
    const text = fs.readFileSync(this.page, 'utf8');
    fs.writeFileSync(this.page, text.replace(this.pattern, () => `${lines.join('\n')}\n`));
  }
}

module.exports = { MACHINE, PagePart };
