import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { GatewayFrames } from '../../../../lib/gateway-protocol/frames.ts';
import { encodeLinkRequest } from '../../../../lib/gateway-protocol/handshake.ts';
import { NEW_OPENING } from '../../../../lib/gateway-protocol/testing/recorder.ts';
import { encodeCommands } from '../../../../lib/redis/encode-commands.ts';
import type { ReplicaStatus } from '../../../replica/replica-api.ts';
import { StoreReplica } from '../../../replica/testing/store-replica.ts';
import { InputWindow } from './input-window.ts';
import { LinkMemory } from './link-memory.ts';
import { LINK_REQUEST, type TestSocket, VirtualPort } from './testing/virtual-port.ts';

const MIB = 2 ** 20;

function idle({ loop }: VirtualPort, link: TestSocket, seconds: number): void {
  for (let second = 0; second < seconds; second += 1) {
    link.frames.ping();
    link.send();
    loop.advance(1000);
  }
}

test('a gateway is told from a client even if its first request arrives byte by byte', () => {
  const world = new VirtualPort();
  const [link, client] = [world.connect(''), world.connect('')];
  for (const byte of LINK_REQUEST) link.send(byte);
  for (const byte of encodeCommands([['MSET', 'a', '1', 'b', '2']])) client.send(byte);
  link.open(1, 'GET b\r\n');
  assert.equal(client.text, '+OK\r\n');
  assert.equal(link.outputOf(1), '$1\r\n2\r\n');
  assert.equal(world.port.clients.size, 2);
  assert.deepEqual(link.statuses[0]?.busyPeers, [7]);
});

test('a gateway of an earlier release loses its link, and its handshakes get the remedy', () => {
  const world = new VirtualPort();
  const link = world.connect();
  link.frames.open(1, { ...NEW_OPENING, isOutdated: true });
  link.frames.data(1, 0, 'SET a 1\r\n');
  link.send();
  for (let attempt = 0; attempt < 3; attempt += 1)
    assert.match(world.connect().text, /^-ERR the gateway runs release 0\.5\.0 or earlier.*Replace it/);
  assert.equal(world.replica.writes, 0);
  assert.equal(world.notices.length, 1);
  assert.match(world.notices[0] ?? '', /^refused the link of gateway .*Replace it/);
  const another = world.connect(encodeLinkRequest({ key: 'f'.repeat(32), name: 'newer', timeoutMs: 1000 }));
  another.open(1, 'GET a\r\n');
  assert.equal(another.outputOf(1), '$-1\r\n');
});

test('only a gateway that probes learns the condition of the replica, and again when that changes', () => {
  const world = new VirtualPort();
  const [probing, silent] = [world.connect(), world.connect()];
  world.loop.advance(100);
  probing.frames.probe();
  probing.send();
  assert.deepEqual(probing.fieldsOf('echo'), [[0]]);
  idle(world, probing, 1);
  world.routing.hasSickDisk = true;
  idle(world, probing, 1);
  assert.partialDeepStrictEqual(probing.fieldsOf('condition').flat(), [{ isFit: true }, { isFit: false }]);
  assert.deepEqual([probing.fieldsOf('condition').length, silent.fieldsOf('condition').length], [2, 0]);
});

test('an invalid PXKV.LINK gets an error that names the rule', () => {
  const key = 'a'.repeat(32);
  for (const [args, error] of [
    [['2', key, 'name', '1'], /^-ERR the link version must be 1, but is "2"/],
    [['1', 'short', 'name', '1'], /^-ERR the key .* 32/],
    [['1', key, 'a b', '1'], /^-ERR the name .* "a b"/],
    [['1', key, 'name', '0'], /^-ERR the timeout .* "0"/],
    [['1', key, 'n'.repeat(600), '1'], /^-ERR .* within 512 bytes/],
  ] as const) {
    const socket = new VirtualPort().connect(encodeCommands([['PXKV.LINK', ...args]]));
    assert.match(socket.text, error);
    assert.ok(socket.isOutputEnded);
  }
});

test('a violation of the protocol closes only its link', () => {
  const violations: [(frames: GatewayFrames) => void, RegExp][] = [
    [(frames) => frames.open(1, NEW_OPENING), /numbers must increase/],
    [(frames) => frames.data(1, 0, 'x'.repeat(5000)), /uses 5000 bytes of credit/],
    [(frames) => frames.release(1, 5000), /uses 5000 bytes of credit/],
    [(frames) => frames.confirm(1, 99), /confirms 99 checkpoints/],
  ];
  for (const [violate, problem] of violations) {
    const world = new VirtualPort();
    const [bad, good] = [world.connect(), world.connect()];
    bad.open(1, 'PING\r\n');
    violate(bad.frames);
    bad.send();
    assert.match(world.notices.join('\n'), problem);
    assert.deepEqual([bad.isOutputEnded, world.port.clients.size], [true, 0]);
    good.open(2, 'PING\r\n');
    assert.equal(good.outputOf(2), '+PONG\r\n');
  }
});

test('output waits for credit and for room in the link, and does not hold up other streams', () => {
  const world = new VirtualPort();
  const value = 'v'.repeat(900_000);
  world.connect(encodeCommands([['SET', 'k', value]]));
  const link = world.connect();
  link.open(1, 'GET k\r\n');
  link.open(2, 'PING\r\n');
  assert.deepEqual([link.outputOf(1).length, link.outputOf(2)], [4096, '+PONG\r\n']);
  link.isReading = false;
  link.frames.credit(1, 100 * MIB);
  link.send();
  assert.ok(link.unsentBytes < 300_000, String(link.unsentBytes));
  link.resumeReading();
  assert.ok(link.outputOf(1) === `$900000\r\n${value}\r\n`);
});

test('a long request soon has a large window, which is reclaimed when the stream is idle', () => {
  const world = new VirtualPort();
  const link = world.connect();
  link.open(1, '');
  const granted = (): number => link.fieldsOf('credit').reduce((sum, [, bytes]) => sum + Number(bytes), 4096);
  const request = encodeCommands([['EXISTS', ...Array.from({ length: 1000 }, () => 'k'.repeat(900))]]);
  for (let round = 0, sent = 0; round < 4; round += 1) {
    link.frames.data(1, 0, request.slice(sent, granted()));
    sent = granted();
    link.send();
  }
  assert.equal(link.outputOf(1), ':0\r\n');
  idle(world, link, 2);
  assert.deepEqual(link.fieldsOf('reclaim'), [[1]]);
  link.frames.release(1, granted() - request.length - 4096);
  link.send();
  assert.equal(world.port.links?.memory.lentBytes, 0);
});

test('10,000 busy streams have at most a quarter of the client memory beyond their initial credit', () => {
  const memory = new LinkMemory({ limitBytes: 32 * MIB });
  const windows = Array.from({ length: 10_000 }, () => new InputWindow(memory));
  for (let round = 0; round < 5; round += 1) {
    for (const window of windows) {
      window.use(window.credit);
      assert.ok(window.refill() >= 4096);
    }
    assert.ok(windows.reduce((sum, { credit }) => sum + credit - 4096, 0) <= 8 * MIB);
  }
});

test('when links buffer too much together, those without an authenticated stream are closed first', () => {
  const world = new VirtualPort();
  const good = world.connect();
  good.open(1, 'PING\r\n');
  good.send('\u0001\0\0\u0010');
  const links = Array.from({ length: 20 }, () => world.connect(`${LINK_REQUEST}\u0001\0\0\u0010`));
  assert.equal(links.filter(({ isOutputEnded }) => !isOutputEnded).length, 6);
  assert.equal(good.isOutputEnded, false);
});

test('the link of a silent gateway is closed, but not because the replica has stalled', () => {
  const world = new VirtualPort();
  const link = world.connect();
  link.open(1, 'PING\r\n');
  world.loop.stall(60_000);
  world.loop.advance(4_000);
  assert.equal(link.isOutputEnded, false);
  world.loop.advance(1_500);
  assert.deepEqual([link.isOutputEnded, world.port.clients.size], [true, 0]);
});

test('with passwords, an idle link stays usable, but grants nothing and shows no members', () => {
  const world = new VirtualPort(12);
  world.connect('ACL SETUSER default >secret\r\n');
  const link = world.connect();
  link.open(1, 'GET k\r\n');
  idle(world, link, 12);
  assert.match(link.outputOf(1), /^-NOAUTH/);
  assert.equal(link.fieldsOf('end').length, 1);
  assert.ok(link.statuses.every(({ members }) => members === undefined));

  link.open(2, 'AUTH secret\r\n');
  link.open(3, 'GET k\r\n');
  idle(world, link, 1);
  assert.equal(link.outputOf(2), '+OK\r\n');
  assert.match(link.outputOf(3), /^-NOAUTH/);
  assert.equal(link.statuses.filter(({ members }) => members !== undefined).length, 1);

  const links = [
    link,
    world.connect(LINK_REQUEST, '127.0.0.2'),
    world.connect(),
    world.connect(),
    world.connect(),
  ];
  assert.deepEqual(
    links.map(({ isOutputEnded }) => isOutputEnded),
    [false, false, true, false, false],
  );
});

test('only a gateway that has dialed the address of a member is told the locations', () => {
  class LocatedReplica extends StoreReplica {
    override status(): ReplicaStatus {
      const status = super.status();
      const members = status.members.map((member) => ({
        ...member,
        ip: '10.0.0.1',
        addresses: { ...member.addresses, redisPort: 6379 },
      }));
      return { ...status, members };
    }
  }
  const world = new VirtualPort(10, new LocatedReplica());
  const [direct, behindNat, older] = [world.connect(), world.connect(), world.connect()];
  direct.frames.locate({ ip: '10.0.0.1', port: 6379 });
  behindNat.frames.locate({ ip: '192.0.2.1', port: 6379 });
  for (const link of [direct, behindNat, older]) idle(world, link, 1);
  assert.deepEqual(direct.fieldsOf('locations'), [[[{ ip: '10.0.0.1', port: 6379 }]]]);
  assert.deepEqual([behindNat.fieldsOf('locations'), older.fieldsOf('locations')], [[], []]);
});

test('streams count as clients: a new one beyond the limit is refused, and a resumed one is postponed', () => {
  const world = new VirtualPort(2);
  const link = world.connect();
  for (const stream of [1, 2, 3]) link.open(stream, 'PING\r\n');
  link.frames.open(4, { ...NEW_OPENING, connection: 4, attempt: 2, answered: 6 });
  link.send();
  assert.equal(link.outputOf(3), '-ERR max number of clients reached\r\n');
  assert.equal(world.connect('PING\r\n').text, '-ERR max number of clients reached\r\n');
  assert.deepEqual([link.fieldsOf('end')[0]?.[0], link.fieldsOf('detach')[0]?.[0]], [3, 4]);
});

test('a drained stream ends only when the gateway has confirmed its replies', () => {
  const world = new VirtualPort();
  const link = world.connect();
  link.open(1, 'PING\r\n');
  link.frames.drain(1);
  idle(world, link, 2);
  assert.deepEqual(link.fieldsOf('end'), []);
  link.frames.confirm(1, link.fieldsOf('output').filter((fields) => fields[2] !== undefined).length);
  link.send();
  assert.deepEqual([link.fieldsOf('end').length, world.port.clients.size], [1, 0]);
});

test('each client that begins to drain has the jobs of Celery delayed, unless it has not authenticated', (t) => {
  const world = new VirtualPort();
  const delayJobs = t.mock.method(world.port.clusterClients, 'delayJobs');
  const link = world.connect();
  for (const id of [1, 2, 3]) link.open(id, 'PING\r\n');
  const [stranger = assert.fail()] = world.port.clients.values();
  stranger.client.authenticated = false;
  const calls = [1, 2, 3].map((id) => {
    link.frames.drain(id);
    idle(world, link, 1);
    return delayJobs.mock.callCount();
  });
  assert.deepEqual(calls, [0, 1, 2]);
});

test('a replica that stops refuses new streams, and then detaches the others', () => {
  const world = new VirtualPort();
  const link = world.connect();
  link.open(1, 'PING\r\n');
  world.routing.servesGateways = false;
  link.open(2, 'PING\r\n');
  world.port.links?.close();
  assert.deepEqual(
    link.fieldsOf('detach').map(([stream]) => stream),
    [2, 1],
  );
  assert.deepEqual(
    [link.statuses.at(-1)?.isServing, link.isOutputEnded, link.outputOf(2)],
    [false, true, ''],
  );
});

test('unauthenticated streams displace neither direct clients nor the streams of other gateways', () => {
  const world = new VirtualPort(40);
  world.connect('ACL SETUSER default >secret\r\n');
  const [direct, good, flood] = [
    world.connect(''),
    world.connect(LINK_REQUEST.replace('0000', '1111')),
    world.connect(),
  ];
  good.open(1, '');
  for (let stream = 1; stream <= 50; stream += 1) flood.open(stream, '');
  direct.send('AUTH secret\r\n');
  good.frames.data(1, 0, 'AUTH secret\r\n');
  good.send();
  assert.deepEqual([direct.text, good.outputOf(1), flood.fieldsOf('end').length], ['+OK\r\n', '+OK\r\n', 41]);
});

test('a stream that gets no credit while reply memory is needed is detached, so that its session survives', () => {
  const world = new VirtualPort();
  world.connect('SETRANGE k 59999 x\r\n');
  const link = world.connect();
  link.open(1, 'GET k\r\n'.repeat(500));
  idle(world, link, 35);
  assert.deepEqual([link.fieldsOf('detach').length, link.fieldsOf('end')], [1, []]);
});

test('gateways learn of a changed setting at once', () => {
  const world = new VirtualPort();
  const link = world.connect();
  const flags = (): unknown[] => [link.statuses.at(-1)?.ordersBySlot, link.statuses.at(-1)?.dividesCommands];
  assert.deepEqual(flags(), [undefined, true]);
  assert.equal(
    world.connect('CONFIG SET pipeline-order slot cross-slot-commands refuse\r\n').text,
    '+OK\r\n',
  );
  assert.deepEqual(flags(), [true, undefined]);
});

test('a slowed gateway is listed for 15 seconds, unless no client has authenticated on its link', () => {
  const world = new VirtualPort();
  world.connect('ACL SETUSER default >secret\r\n');
  const link = world.connect();
  const namesAfter = (seconds: number): unknown => {
    idle(world, link, seconds);
    return world.port.links?.slowedGateways.names;
  };
  link.frames.slowed();
  assert.deepEqual(namesAfter(1), []);
  link.open(1, 'AUTH secret\r\n');
  link.frames.slowed();
  assert.deepEqual([namesAfter(14), namesAfter(2)], [['tester'], []]);
});

test('a shard that another one has replaced does not offer itself to gateways', (t) => {
  const world = new VirtualPort();
  const status = world.replica.status();
  const replication = { ownership: null, target: null, isSuspended: true };
  t.mock.method(world.replica, 'status', () => ({ ...status, replication }));
  assert.equal(world.connect().statuses.at(-1)?.isServing, false);
});
