// Uses the console of four nodes while they fail: node console-outages.js PORT_OF_N1 DIRECTORY_FOR_SCREENSHOTS.
// The nodes have TLS for HTTP, the password "secret", and a target for backups that does not work.
'use strict';
const assert = require('node:assert/strict');
const Redis = require('ioredis');
const { have, openPage, port, run, sees, shoot } = require('./browser.js');

const KEYS = 100;
const consoleOf = node => `https://127.0.0.1:${port + 1000 + node}/`;
const client = new Redis(port, '127.0.0.1', { password: 'secret' }).on('error', () => {});

async function logsIn(browser) {
  await client.acl('SETUSER', 'ann', 'on', '>first', '+info');
  // The browser does not know the authority of the test.
  const page = await openPage(browser, consoleOf(0),
    { ignoreHTTPSErrors: true, httpCredentials: { username: 'ann', password: 'first' } });
  await sees(page, '#summary', '4 of 4 nodes up');
  assert.equal(await page.evaluate(() => location.protocol), 'https:');
  return page;
}

async function countsEachKeyOnceAndHidesItsName(page) {
  await client.mset(Array.from({ length: KEYS }, (_, i) => [`key${i}`, i]).flat());
  await Promise.all(Array.from({ length: 3_000 }, () => client.get('key0')));
  await sees(page, '#hot', '1 hot key not shown');
  await sees(page, '#summary', ` ${KEYS} keys`);
  await sees(page, '#slowest', 'this user may not send KV.SLOWLOG');
}

async function namesARefusedLogin(page) {
  await client.acl('SETUSER', 'ann', 'resetpass', '>second');
  await sees(page, '#lost:visible', 'n1 runs, but refuses the login');
  assert.equal(await page.textContent('#summary'), 'The login is refused');
  await shoot(page, 'login-refused');
  await client.acl('SETUSER', 'ann', '>first');
  await page.getByRole('link', { name: 'Log in again' }).click();
  await sees(page, '#summary', '4 of 4 nodes up');
}

/** Two members of the council, without the node of the page. */
async function victims() {
  const council = (await client.call('KV.TOPOLOGY')).match(/council (.*)/)[1].split(' ');
  return council.filter(name => name !== 'n1').slice(-2);
}

async function namesALostMajority(page, lost) {
  for (const name of lost) {
    await have(`kill ${name}`);
  }
  await sees(page, '#notices li:first-child',
    new RegExp(`reads and writes fail in \\d+ of 16384 slots, because n1 cannot reach ${lost.join(', ')}`));
  await sees(page, '#summary', /^\d+ % of the slots refuse requests · 2 of 4 nodes up/);
}

async function namesLostDisksAndTheSafeStepFirst(page, lost) {
  for (const name of lost) {
    await have(`empty ${name}`);
  }
  await have('start');
  await sees(page, '#summary', /^\d+ % of the slots refuse requests · 4 of 4 nodes up/);
  await sees(page, '#notices li:first-child',
    new RegExp(`data of ${lost.join(', ')} is lost.* Start the nodes with their former data, or`));
  await sees(page, '#notices li', /the council cannot vote.* start the nodes with them.* torc topology recover/);
  await shoot(page, 'lost-disks');
}

async function leadsFromItsDeadNodeToAnother(page) {
  await have('kill n1');
  await sees(page, '#lost:visible', 'n1 does not answer');
  assert.equal(await page.textContent('#summary'), 'n1 does not answer');
  assert.ok(await page.locator('#notices').evaluate(list => getComputedStyle(list).opacity) < 1);
  await shoot(page, 'own-node-dead');
  await page.getByRole('link', { name: 'n2' }).click();
  await sees(page, '#summary', 'as n2 sees it');
  assert.equal(page.url(), consoleOf(1));
}

run(async browser => {
  const page = await logsIn(browser);
  await countsEachKeyOnceAndHidesItsName(page);
  await sees(page, '#notices', 'backups fail');
  await namesARefusedLogin(page);
  const lost = await victims();
  await namesALostMajority(page, lost);
  await namesLostDisksAndTheSafeStepFirst(page, lost);
  await leadsFromItsDeadNodeToAnother(page);
});
