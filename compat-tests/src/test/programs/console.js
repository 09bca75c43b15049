// Uses the console of three nodes in headless Chromium: node console.js PORT_OF_N1 DIRECTORY_FOR_SCREENSHOTS.
// It prints a line such as "kill n3" when its caller has to do that, and waits for a line in answer.
'use strict';
const assert = require('node:assert/strict');
const { once } = require('node:events');
const { existsSync } = require('node:fs');
const path = require('node:path');
const readline = require('node:readline');
const { setTimeout: pause } = require('node:timers/promises');
const Redis = require('ioredis');
const { chromium } = require('playwright-core');

const port = Number(process.argv[2]);
const origin = `http://127.0.0.1:${port + 1000}`;
const PATIENCE_MILLIS = 120_000;
const MARKUP = '<img src=x onerror=alert(1)>';
const answers = readline.createInterface({ input: process.stdin }).on('close', () => process.exit(1));
const clients = [0, 1].map(node => new Redis(port + node, '127.0.0.1').on('error', () => {}));
const faults = [];

async function have(done) {
  console.log(done);
  await once(answers, 'line');
}

const sees = (page, selector, hasText) => page.locator(selector, { hasText }).first().waitFor({ state: 'attached' });
const shoot = (page, name) => page.screenshot({ path: path.join(process.argv[3], `${name}.png`), fullPage: true });

async function open(browser, colorScheme, prepare = () => {}) {
  const page = await browser.newPage({ colorScheme, reducedMotion: 'reduce', viewport: { width: 1400, height: 900 } });
  page.setDefaultTimeout(PATIENCE_MILLIS);
  page.on('pageerror', error => faults.push(error.stack));
  page.on('console', message => message.text().includes('Content Security Policy') && faults.push(message.text()));
  page.on('request', request => request.url().startsWith(`${origin}/`) || faults.push(`it loads ${request.url()}`));
  await prepare(page);
  await page.goto(origin);
  return page;
}

/** Runs the checks while a client of n2 sends commands. The page is that of n1. */
async function underLoad(checks) {
  let isOn = true;
  const load = (async () => {
    for (let i = 0; isOn; i++) {
      const reads = Array.from({ length: 20 }, () => clients[1].get('price:today'));
      await Promise.allSettled([...reads, clients[1].set(`visit:${i}`, i), clients[1].call('NOSUCH')]);
      await pause(50);
    }
  })();
  try {
    await checks();
  } finally {
    isOn = false;
  }
  await load;
}

async function showsTheActivityOfOtherNodes(page) {
  await sees(page, '#summary', '3 of 3 nodes up');
  assert.equal(await page.locator('#ring .bands path').count(), 3);
  for (const chart of ['requests', 'latency', 'errors', 'disk']) {
    await sees(page, `#chart-${chart} output`, /[1-9]/);
  }
  await sees(page, '#round-trips tr', /^n2[\d.]+ [µm]?s–[\d.]+ [µm]?s$/);
  await sees(page, '#hot', 'price:today');
  await sees(page, '#slow tr', /n2(get|set) /);
}

async function showsAKeyAsTextByTheKeyboard(page) {
  await page.keyboard.press('/');
  await page.keyboard.type(MARKUP);
  const slot = (await clients[0].cluster('KEYSLOT', MARKUP)).toLocaleString('en');
  await sees(page, '#found', `Slot ${slot} has 3 replicas. It has 2 siblings`);
  await sees(page, '#found code', '<script>alert(2)</script>');
  await sees(page, '#ring .pointer', slot);
  assert.equal(await page.locator('#ring .dots .lit').count(), 3);
  assert.equal(await page.locator('main img, main script').count(), 0);
  // The choice of the database and the table come before the first node.
  for (const key of ['Tab', 'Tab', 'Tab', 'Enter']) {
    await page.keyboard.press(key);
  }
  await sees(page, '#scope', 'of n1');
  await page.waitForResponse(/console\/cluster/);
  await page.keyboard.press('Enter');
  await sees(page, '#scope', 'of all nodes');
}

async function followsADeathAndAReturn(page) {
  await page.fill('#key', 'cart:7');
  await have('kill n3');
  await sees(page, '#notices', 'n3 is down');
  await sees(page, '#nodes tr', /^n3down/);
  await sees(page, '#ring .bands .down');
  await clients[0].set('cart:7', 'milk, bread, Käse');
  await sees(page, '#found tr', /^n1currentmilk/);
  await sees(page, '#found tr', /^n3no answer/);
  await sees(page, '#chart-hints output', /[1-9]/);
  await shoot(page, 'node-down');
  await have('start n3');
  await sees(page, '#summary', '3 of 3 nodes up');
  await sees(page, '#found tr', /^n3currentmilk, bread, Käse/);
  await sees(page, '#chart-hints output', /^0$/);
  await page.locator('#notices', { hasNotText: 'is down' }).waitFor({ state: 'attached' });
}

/** The answers of n1, with 200 nodes in place of its three: one is down, and slots move to another one. */
async function pretendManyNodes(page) {
  const real = await (await fetch(`${origin}/console/cluster`)).json();
  const nodes = Array.from({ length: 200 }, (_, i) => ({
    ...real.nodes[0], id: `id${i}`, name: `node-${i}`, zone: 'abcd'[i % 4], state: i === 117 ? 'down' : 'up',
    slots: i === 199 ? 60 : 246, slotsComing: i === 199 ? 186 : 0,
  }));
  const ranges = Array.from({ length: 8192 }, (_, i) =>
    [2 * i, [0, 1, 2].map(place => (i * i + 7 * i + place) % 199), i % 400 === 0 ? [199] : []]);
  await page.route('**/console/cluster', route => route.fulfill({ json: { ...real, ring: 'many', nodes } }));
  await page.route('**/console/ring', route =>
    route.fulfill({ json: { digest: 'many', nodes: nodes.map(node => node.id), ranges } }));
}

async function showsManyNodesInTheDark(browser) {
  const page = await open(browser, 'dark', pretendManyNodes);
  await sees(page, '#summary', '199 of 200 nodes up');
  assert.equal(await page.locator('#ring .dots circle').count(), 200);
  assert.match(await page.locator('#nodes tr').first().textContent(), /^node-117down/);
  await sees(page, '#ring .motion path');
  await sees(page, '#ring .stressed .down');
  await sees(page, '#moves', /node-199.*186 slots to come/);
  assert.equal(await page.evaluate(() => getComputedStyle(document.body).backgroundColor), 'rgb(16, 20, 24)');
  await shoot(page, 'many-nodes');
  await page.close();
}

async function main(browser) {
  await clients[1].config('SET', 'slowlog-log-slower-than', 0);
  await clients[0].config('SET', 'slowlog-log-slower-than', -1);
  for (const value of ['first', '<script>alert(2)</script>']) {
    await clients[0].call('KV.SET', MARKUP, value, 'CONTEXT', '', 'LEVEL', 'ALL');
  }
  await showsManyNodesInTheDark(browser);
  const page = await open(browser, 'light');
  await underLoad(async () => {
    await showsTheActivityOfOtherNodes(page);
    await showsAKeyAsTextByTheKeyboard(page);
    await followsADeathAndAReturn(page);
  });
  await have('kill n1');
  await page.locator('#lost', { hasText: 'This node does not answer' }).waitFor();
  assert.deepEqual(faults, []);
  console.log('passed');
}

chromium.launch({
  executablePath: process.env.PATH.split(path.delimiter).map(place => path.join(place, 'chromium')).find(existsSync),
  // The browser reaches no other host, not even for its own updates.
  args: ['--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1', '--disable-gpu', '--disable-quic'],
  timeout: PATIENCE_MILLIS,
}).then(browser => main(browser).finally(() => browser.close())).then(() => process.exit(0), error => {
  console.error(error, faults);
  process.exit(1);
});
