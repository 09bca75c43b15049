// Machines with a delay between them, inside the network namespace of a run. It needs no tc netem.
// Machine k binds 127.0.0.k. Other machines reach it at 127.0.1.k, through a tun device that network.c serves.
'use strict';
const fs = require('node:fs');
const path = require('node:path');
const { background, output, work } = require('./processes');

/** As in network.c. */
const MACHINES = 16;
const DEVICE = 'far';
/** The source of sockets that bind no address. Its packets have no delay. */
const NO_MACHINE = MACHINES - 1;
/** The machine of each client port that has one. */
const machines = new Map();

/** The address at which a port is reached from its own machine. */
const hostOf = port => `127.0.0.${machines.get(port) ?? 1}`;
/** The address at which it is reached from other machines. */
const farHostOf = port => machines.has(port) ? `127.0.1.${machines.get(port)}` : hostOf(port);
const hasMachine = port => machines.has(port);
/** With these arguments, the other nodes reach a node through the network, if its port has a machine. */
const machineFlags = port => (hasMachine(port)
  ? [`bind=${hostOf(port)}`, `peer.source=${hostOf(port)}`, `announce.host=${farHostOf(port)}`]
  : []).flatMap(setting => ['--set', setting]);

/** Only after enterNamespace. At first no packet has a delay. */
async function startNetwork() {
  fs.writeFileSync(work('delays'), new Int32Array(MACHINES * MACHINES));
  await output(['gcc', '-O2', '-o', work('network'), path.join(__dirname, 'network.c')]);
  await output(['ip', 'tuntap', 'add', DEVICE, 'mode', 'tun']);
  fs.writeFileSync(`/proc/sys/net/ipv4/conf/${DEVICE}/route_localnet`, '1');
  background('network', [work('network'), DEVICE, work('delays')]);
  await output(['ip', 'link', 'set', DEVICE, 'mtu', 65_535, 'txqueuelen', 10_000, 'up']);
  // The machine's default may be BBR, which would add pauses of its own.
  await output(['ip', 'route', 'add', '127.0.1.0/24', 'dev', DEVICE, 'src', `127.0.0.${NO_MACHINE}`, 'table', 'local',
    'congctl', 'reno']);
}

/** Gives each port a machine of its own, in place of all former ones. */
function giveMachines(ports) {
  machines.clear();
  ports.forEach((port, index) => machines.set(port, index + 1));
}

/** `roundTrip` gets two ports, and returns the milliseconds between their machines. Infinity loses all packets. */
function setRoundTrips(roundTrip) {
  const delays = new Int32Array(MACHINES * MACHINES);
  machines.forEach((from, port) => machines.forEach((to, other) => {
    const millis = from === to ? 0 : roundTrip(port, other);
    delays[from * MACHINES + to] = millis === Infinity ? -1 : Math.round(millis * 500);
  }));
  fs.writeFileSync(work('delays'), delays, { flag: fs.constants.O_WRONLY | fs.constants.O_CREAT });
}

/** The round trip between two of the places 0, 1 and 2, from a text such as 20/70/80 for A-B, A-C and B-C. */
const triangle = text => (place, other) => place === other ? 0 : Number(text.split('/')[place + other - 1]);

module.exports = { farHostOf, giveMachines, hasMachine, hostOf, machineFlags, setRoundTrips, startNetwork, triangle };
