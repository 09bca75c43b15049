// Headless Chromium for the tests of the console. Their arguments are PORT_OF_N1 DIRECTORY_FOR_SCREENSHOTS.
'use strict';
const assert = require('node:assert/strict');
const { once } = require('node:events');
const { existsSync } = require('node:fs');
const path = require('node:path');
const readline = require('node:readline');
const { chromium } = require('playwright-core');

const TIMEOUT_MILLIS = 120_000;
const port = Number(process.argv[2]);
const answers = readline.createInterface({ input: process.stdin }).on('close', () => process.exit(1));
const faults = [];
let latestPage = null;

/** Prints a line such as "kill n3", and waits until the caller has done that. */
async function have(done) {
  console.log(done);
  await once(answers, 'line');
}

const sees = (page, selector, hasText) => page.locator(selector, { hasText }).first().waitFor({ state: 'attached' });
const shoot = (page, name) => page.screenshot({ path: path.join(process.argv[3], `${name}.png`), fullPage: true });

/** The page may load nothing from another origin than its own, and may throw nothing. */
async function openPage(browser, url, options, prepare = () => {}) {
  const page = await browser.newPage({ reducedMotion: 'reduce', viewport: { width: 1400, height: 900 }, ...options });
  latestPage = page;
  page.setDefaultTimeout(TIMEOUT_MILLIS);
  page.on('pageerror', error => faults.push(error.stack));
  page.on('console', message => message.text().includes('Content Security Policy') && faults.push(message.text()));
  page.on('request', request => request.isNavigationRequest()
    || new URL(request.url()).origin === new URL(page.url()).origin || faults.push(`it loads ${request.url()}`));
  await prepare(page);
  await page.goto(url);
  return page;
}

async function run(main) {
  const browser = await chromium.launch({
    executablePath: process.env.PATH.split(path.delimiter).map(place => path.join(place, 'chromium')).find(existsSync),
    // The browser reaches no other host, not even for its own updates.
    args: ['--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1', '--disable-gpu', '--disable-quic'],
    timeout: TIMEOUT_MILLIS,
  });
  try {
    await main(browser);
    assert.deepEqual(faults, []);
    console.log('passed');
  } catch (error) {
    process.exitCode = 1;
    console.error(error, faults, await latestPage?.locator('body').innerText().catch(String));
  }
  await browser.close();
  process.exit();
}

module.exports = { have, openPage, port, run, sees, shoot };
