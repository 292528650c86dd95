import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { test, type TestContext } from 'node:test';
import { pulseRequest } from '../liveness/pulse-format.ts';
import { PulseSender } from '../liveness/pulse-sender.ts';
import { eventually } from '../testing/eventually.ts';
import type { PulseDialler } from './pulse-link.ts';
import { count, introduce, linked, type Replica, start } from './testing/loopback-links.ts';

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
    sender.send(leader);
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
