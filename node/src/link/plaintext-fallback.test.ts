/** Links of a replica that allows plaintext: when it falls back, and when it must not. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { test, type TestContext } from 'node:test';

import { SECRET, secretsOf } from '../auth/testing/secret-files.ts';
import type { PulseTarget } from './liveness/thread-protocol.ts';
import { eventually } from '../../lib/testing/eventually.ts';
import { Authority, withoutOpenssl } from '../../lib/tls/testing/certificates.ts';
import type { TlsFileNames } from '../../lib/tls/tls-files.ts';
import { Tls } from '../../lib/tls/tls.ts';
import { linked, type Replica, start } from './testing/loopback-links.ts';

const skip = withoutOpenssl;
const HOST = '127.0.0.1';
const TLS_HANDSHAKE = 22;

function allowingPlaintext(t: TestContext, files: TlsFileNames): Tls {
  const tls = new Tls({ ...files, allowsPlaintext: true }, () => undefined);
  t.after(() => tls.close());
  return tls;
}

function plaintextCount(tls: Tls): number {
  return [...(tls.plaintext?.open ?? [])].length;
}

function complaints({ events }: Replica): string[] {
  return events.flatMap((event) =>
    event.kind === 'refusedLink' ? [event.reason] : event.kind === 'notice' ? [event.text] : [],
  );
}

/** Forwards to a replica, and records how each connection begins. It closes those that `cuts` selects. */
async function proxyTo(t: TestContext, { peer }: Replica, cuts = (_attempts: string[]) => false) {
  const attempts: string[] = [];
  const server = createServer((socket) => {
    socket.on('error', () => socket.destroy());
    socket.once('data', (first: Buffer) => {
      attempts.push(first[0] === TLS_HANDSHAKE ? 'tls' : 'plaintext');
      if (cuts(attempts)) return void socket.destroy();
      const onward = connect(peer.peerPort, HOST).on('error', () => socket.destroy());
      onward.write(first);
      socket.pipe(onward).pipe(socket);
    });
  });
  await once(server.listen(0, HOST), 'listening');
  t.after(() => server.close());
  return { attempts, peer: { ...peer, peerPort: (server.address() as AddressInfo).port } };
}

test('a peer without TLS is linked in plaintext, and over TLS once it has TLS', { skip }, async (t) => {
  const files = new Authority(t).replicaFiles();
  const tls = allowingPlaintext(t, files);
  const pulses: PulseTarget[] = [];
  const connectPulses = (target: PulseTarget) => {
    pulses.push(target);
    return () => undefined;
  };
  const secrets = secretsOf(t, [SECRET]).file;
  const other = { id: 2, secrets, pulseDialler: { connect: () => () => undefined } };
  const one = await start(t, { id: 1, secrets, tls, pulseDialler: { connect: connectPulses } });
  const plain = await start(t, other);
  one.links.setPeers([plain.peer]);
  await eventually('both connections are open', () => plaintextCount(tls) === 2 && pulses.length === 1);
  assert.equal(pulses[0]?.tls, undefined);
  assert.deepEqual([complaints(one), complaints(plain)], [[], []]);

  await plain.close();
  await start(t, { ...other, port: plain.port, tls: allowingPlaintext(t, files) });
  await eventually('linked again', () => pulses.length === 2 && one.links.sendBulk(2, Buffer.of(1)));
  assert.notEqual(pulses[1]?.tls, undefined);
  assert.equal(plaintextCount(tls), 0);
});

test('a peer without TLS may dial a replica that allows plaintext', { skip }, async (t) => {
  const tls = allowingPlaintext(t, new Authority(t).replicaFiles());
  const [plain, two] = [await start(t, { id: 1 }), await start(t, { id: 2, tls })];
  plain.links.setPeers([two.peer]);
  await eventually('both connections are open', () => linked(plain, two) && plaintextCount(tls) === 2);
  assert.deepEqual([complaints(plain), complaints(two)], [[], []]);
});

test('a certificate that either end rejects causes no attempt in plaintext', { skip }, async (t) => {
  const [ours, theirs] = [new Authority(t), new Authority(t, 'another')];
  const [ourFiles, theirFiles] = [ours.replicaFiles(), theirs.replicaFiles()];
  const two = await start(t, { id: 2, tls: allowingPlaintext(t, theirFiles) });
  for (const files of [ourFiles, { ...ourFiles, authority: theirs.file }]) {
    const one = await start(t, { id: 1, tls: allowingPlaintext(t, files) });
    const { peer, attempts } = await proxyTo(t, two);
    const error = await new Promise((resolve) => one.links.probe(HOST, peer.peerPort, resolve));
    assert.match(String(error), /trust each other's certificates/);
    assert.deepEqual(attempts, ['tls']);
    await one.close();
  }
});

test('a broken handshake with a peer that has TLS leads to no link in plaintext', { skip }, async (t) => {
  const files = new Authority(t).replicaFiles();
  const tls = allowingPlaintext(t, files);
  const one = await start(t, { id: 1, tls });
  const two = await start(t, { id: 2, tls: allowingPlaintext(t, files) });
  const { peer, attempts } = await proxyTo(t, two, ({ length }) => length === 1);
  one.links.setPeers([peer]);
  await eventually('linked', () => linked(one, two));
  assert.deepEqual(attempts.slice(0, 3), ['tls', 'plaintext', 'tls']);
  assert.equal(plaintextCount(tls), 0);
});
