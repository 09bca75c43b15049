// Uses the console of three nodes: node console.js PORT_OF_N1 DIRECTORY_FOR_SCREENSHOTS.
'use strict';
const assert = require('node:assert/strict');
const { setTimeout: pause } = require('node:timers/promises');
const Redis = require('ioredis');
const { have, openPage, port, run, sees, shoot } = require('./browser.js');

const origin = `http://127.0.0.1:${port + 1000}`;
const MARKUP = '<img src=x onerror=alert(1)>';
const HOT = 'price:of:a:product:with:a:rather:long:name:today';
const clients = [0, 1].map(node => new Redis(port + node, '127.0.0.1').on('error', () => {}));

const open = (browser, colorScheme, prepare) => openPage(browser, origin, { colorScheme }, prepare);

/** Runs the checks while a client of n2 sends commands. The page is that of n1. */
async function underLoad(checks) {
  let isOn = true;
  const load = (async () => {
    for (let i = 0; isOn; i++) {
      const reads = Array.from({ length: 20 }, () => clients[1].get(HOT));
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
  await sees(page, '#hot', HOT);
  await sees(page, '#latest li', /(get|set) .* n2 · /);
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

async function showsTheContentOfKeys(page) {
  await clients[0].set('letter', 'Dear Zoë,\nKäse');
  await page.fill('#key', 'letter');
  await sees(page, '#found code', 'Dear Zoë');
  assert.equal(await page.locator('#found code').first().innerText(), 'Dear Zoë,\nKäse');
  await clients[0].set('report', 'Chapter 1. '.repeat(500), 'EX', 1000);
  await page.fill('#key', 'report');
  await sees(page, '#found tr', /string, 5.5 kB, .* expires in/);
  await sees(page, '#content', /The string has 5,500 bytes.*Chapter 1.*…/);
  await clients[0].hset('user:1', Object.fromEntries(Array.from({ length: 25 }, (_, i) => [`field${i}`, `value ${i}`])));
  await page.fill('#key', 'user:1');
  await sees(page, '#content', /The hash has 25 fields.*field\d+value \d+/);
}

/** Its connection is its own, so that no other command waits behind it. */
async function showsALoneSlowCommand(page) {
  const busy = 'local sum = 0 for i = 1, 10000000 do sum = sum + i % 7 end return sum';
  const own = clients[1].duplicate();
  await page.evaluate(() => {
    const output = document.querySelector('#chart-latency output');
    globalThis.shown = [];
    new MutationObserver(() => shown.push(output.textContent)).observe(output, { childList: true });
  });
  await own.eval(busy, 0);
  own.disconnect();
  const { slowest } = await (await page.waitForResponse(async response =>
    response.url().endsWith('/slow') && (await response.text()).includes(busy))).json();
  const micros = Object.values(slowest.find(it => it.command.includes(busy)).micros).reduce((a, b) => a + b);
  await page.waitForFunction(least => shown.map(text => text.split(' '))
    .some(([number, unit]) => number * { 'µs': 1, ms: 1e3, s: 1e6 }[unit] >= least), 0.99 * micros);
  await sees(page, '#slowest li', busy);
  await page.locator('#latest', { hasNotText: busy }).waitFor();
  await shoot(page, 'spike');
}

async function showsWholeTextsInANarrowWindow(page) {
  const wide = page.viewportSize();
  await page.setViewportSize({ width: 390, height: 800 });
  await page.waitForFunction(() => document.documentElement.scrollWidth <= 390);
  const cut = await page.locator('#hot td, .commands li').evaluateAll(all =>
    all.filter(it => it.scrollWidth > it.clientWidth).map(it => it.textContent));
  assert.deepEqual(cut, []);
  await shoot(page, 'narrow');
  await page.setViewportSize(wide);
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
  await sees(page, '#repairs', /Hints wait for n3: [1-9]/);
  await shoot(page, 'node-down');
  await have('start');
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
    await showsTheContentOfKeys(page);
    await showsALoneSlowCommand(page);
    await showsWholeTextsInANarrowWindow(page);
    await followsADeathAndAReturn(page);
  });
  await have('kill n2');
  await have('kill n3');
  await sees(page, '#summary', '100 % of the slots refuse requests · 1 of 3 nodes up');
  await sees(page, '#notices li:first-child', 'reads and writes fail in 16384 of 16384 slots');
  await shoot(page, 'two-down');
  await have('kill n1');
  await page.locator('#lost', { hasText: 'n1 does not answer' }).waitFor();
}

run(main);
