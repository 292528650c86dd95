import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { test, type TestContext } from 'node:test';
import { pulseRequest } from './liveness/pulse-format.ts';
import { PulseSender } from './liveness/pulse-sender.ts';
import { eventually } from '../../lib/testing/eventually.ts';
import type { PulseDialler } from './pulse-link.ts';
import { count, introduce, linked, QUICK, type Replica, start } from './testing/loopback-links.ts';

/** The sender of the liveness thread, run on this thread. */
class Dialler implements PulseDialler {
  readonly tickets: string[] = [];
  readonly #onClosed: ((reason: string) => void)[] = [];
  readonly sender = new PulseSender((id, reason) => this.#onClosed[id]?.(reason));

  readonly connect: PulseDialler['connect'] = (target, onClosed) => {
    const id = this.#onClosed.push(onClosed) - 1;
    this.tickets.push(target.ticket);
    this.sender.connect(id, target);
    return () => this.sender.disconnect(id);
  };
}

async function pair(t: TestContext) {
  const [mine, theirs] = [new Dialler(), new Dialler()];
  const one = await start(t, { id: 1, pulseDialler: mine });
  const other = await start(t, { id: 2, pulseDialler: theirs });
  introduce(one, other);
  return { one, other, mine, theirs };
}

async function pulseArrives({ sender }: Dialler, leader: number, receiver: Replica, line: string) {
  await eventually(line, () => {
    sender.send({ leader, ticks: 0 });
    return receiver.story.includes(line);
  });
}

/** Resolves with the response when the replica has closed the connection. */
async function present(ticket: string, { port }: Replica): Promise<string> {
  const socket = connect(port, '127.0.0.1');
  let response = '';
  socket.on('data', (chunk) => (response += chunk.toString()));
  socket.end(pulseRequest(ticket));
  await once(socket, 'close');
  return response;
}

/** Forwards connections to the replica. After `cut`, the open ones stay open and carry nothing. */
async function relayTo(t: TestContext, replica: Replica) {
  const sockets: Socket[] = [];
  const server = createServer((near) => {
    const far = connect(replica.port, '127.0.0.1');
    for (const socket of [near, far]) sockets.push(socket.on('error', () => socket.destroy()));
    near.pipe(far).pipe(near);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  const cut = (): void => {
    for (const socket of sockets) socket.unpipe();
  };
  return { peer: { ...replica.peer, peerPort: (server.address() as AddressInfo).port }, cut };
}

test('pulses keep a silent link up during one long command, but not over a series of commands', async (t) => {
  const dialler = new Dialler();
  const timing = { ...QUICK, silenceMsMax: 15 * QUICK.pingIntervalMs };
  const one = await start(t, { id: 1, timing, pulseDialler: new Dialler() });
  const busy = await start(t, { id: 2, timing: { ...QUICK, silenceMsMax: Infinity }, pulseDialler: dialler });
  const relay = await relayTo(t, busy);
  one.links.setPeers([one.peer, relay.peer]);
  busy.links.setPeers([one.peer, busy.peer]);
  await pulseArrives(dialler, 2, one, 'pulse 2 names 2');

  let isOneCommand = true;
  let sent = 0;
  const timer = setInterval(() => {
    sent += 1;
    dialler.sender.send({ leader: 2, ticks: isOneCommand ? 0 : Math.floor(sent / 4) });
  }, QUICK.pingIntervalMs / 2);
  t.after(() => clearInterval(timer));
  relay.cut();
  await eventually('twice the timeout has passed', () => sent >= 60);
  assert.equal(count(one.story, 'down 2'), 0);
  isOneCommand = false;
  await eventually('the link is down', () => one.story.includes('down 2'));
});

test('pulses arrive in both directions, and a broken pulse connection is opened again', async (t) => {
  const { one, other, mine, theirs } = await pair(t);
  await pulseArrives(mine, 1, other, 'pulse 1 names 1');
  await pulseArrives(theirs, 1, one, 'pulse 2 names 1');
  assert.match(await present(mine.tickets[0] ?? '', other), /^HTTP\/1.1 101 /);
  await pulseArrives(mine, 7, other, 'pulse 1 names 7');
  assert.equal(count(other.story, 'down 1'), 0);
});

test('a ticket is valid only at its issuer, and only while its link is up', async (t) => {
  const { one, other, mine } = await pair(t);
  await pulseArrives(mine, 1, other, 'pulse 1 names 1');
  const [ticket = ''] = mine.tickets;
  for (const wrong of ['', 'no ticket', ticket.slice(2), '0'.repeat(32)])
    assert.equal(await present(wrong, other), '');
  assert.equal(await present(ticket, one), '');
  await one.close();
  await eventually('the link is down', () => other.story.includes('down 1'));
  assert.equal(await present(ticket, other), '');
});

test('a peer without pulses ignores the ticket, and is not dialled for them', async (t) => {
  const dialler = new Dialler();
  const newer = await start(t, { id: 1, pulseDialler: dialler });
  const older = await start(t, { id: 2 });
  introduce(newer, older);
  await eventually('both ends have answered pings', () => {
    const roundTrips = [newer.links.roundTripMs(2), older.links.roundTripMs(1)];
    return linked(newer, older) && !roundTrips.includes(undefined);
  });
  assert.deepEqual(dialler.tickets, []);
  assert.equal(count(older.story, 'down 1'), 0);
});
