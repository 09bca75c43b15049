// Writes random keys through the HTTP ports of three members of etcd. Each client has one request in flight.
// node etcd-puts.js FIRST_PORT CLIENTS KEYS REQUESTS
'use strict';
const http = require('node:http');

const MEMBERS = 3;
const [firstPort, clients, keys, requests] = process.argv.slice(2).map(Number);
const encoded = text => Buffer.from(text).toString('base64');
let left = requests;

function put(port, agent) {
  const body = JSON.stringify({ key: encoded(`key:${Math.floor(Math.random() * keys)}`), value: encoded(`${left}`) });
  return new Promise((resolve, reject) => {
    http.request({ host: '127.0.0.1', port, agent, method: 'POST', path: '/v3/kv/put' }, answer => {
      answer.resume().on('end', answer.statusCode === 200 ? resolve : () => reject(new Error(answer.statusMessage)));
    }).on('error', reject).end(body);
  });
}

Array.from({ length: clients }, async (_, client) => {
  const agent = new http.Agent({ keepAlive: true });
  while (left-- > 0) {
    await put(firstPort + client % MEMBERS, agent);
  }
  agent.destroy();
});
