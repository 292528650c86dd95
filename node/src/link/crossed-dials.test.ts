/** Two replicas dial each other at about the same time, over connections with random delays. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { test, type TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';

import { SECRET, secretsOf } from '../auth/testing/secret-files.ts';
import { LINK_TIMING } from './link-timing.ts';
import { type Replica, start } from './testing/loopback-links.ts';
import type { Peer } from './websocket-links.ts';
import { eventually } from '../../lib/testing/eventually.ts';
import { THOROUGH } from '../../lib/testing/thorough.ts';

/** The rarest order of handshakes that is known to matter occurs in about one of a hundred pairs. */
const ROUNDS = THOROUGH ? 20 : 1;
const PAIRS = 30;
const DELAY_MS_MAX = 30;
const HEAD_START_MS_MAX = 100;
const timing = { ...LINK_TIMING, yieldMs: 0 };

/** Delays each chunk and the close, but keeps their order. */
function relay(from: Socket, to: Socket): void {
  let queue: Promise<unknown> = Promise.resolve();
  const later = (act: () => unknown): void => {
    queue = Promise.all([queue, pause(Math.random() * DELAY_MS_MAX)]).then(act);
  };
  from.setNoDelay(true);
  from.on('error', () => from.destroy());
  from.on('data', (chunk) => later(() => to.write(chunk)));
  from.on('close', () => later(() => to.end()));
}

/** Adds the connections through the proxy to `open` while they last. */
async function behindProxy(context: TestContext, { peer, port }: Replica, open: Set<Socket>): Promise<Peer> {
  const server = createServer((near) => {
    const far = connect(port, '127.0.0.1');
    open.add(near);
    near.on('close', () => open.delete(near));
    relay(near, far);
    relay(far, near);
  }).listen(0, '127.0.0.1');
  context.after(() => void server.close());
  await once(server, 'listening');
  return { ...peer, peerPort: (server.address() as AddressInfo).port };
}

test('replicas whose dials cross end with one consensus and one bulk connection', async (context) => {
  const secrets = secretsOf(context, [SECRET], { pollIntervalMs: 60_000 }).file;
  const linkPair = async (): Promise<void> => {
    const one = await start(context, { id: 1, timing, secrets });
    const two = await start(context, { id: 2, timing, secrets });
    const open = new Set<Socket>();
    const [toOne, toTwo] = [await behindProxy(context, one, open), await behindProxy(context, two, open)];
    two.links.setPeers([toOne]);
    await pause(Math.random() * HEAD_START_MS_MAX);
    one.links.setPeers([toTwo]);
    await eventually(
      () => `bulk frames flow both ways: ${open.size} connections; ${one.story.join(', ')}`,
      () => {
        // Frames on a connection that is about to be discarded do not count.
        if (open.size !== 2) for (const { frames } of [one, two]) frames.length = 0;
        one.links.sendBulk(2, Buffer.from('from one'));
        two.links.sendBulk(1, Buffer.from('from two'));
        return one.frames.length > 0 && two.frames.length > 0;
      },
    );
    await Promise.all([one.close(), two.close()]);
  };
  for (let round = 0; round < ROUNDS; round += 1) await Promise.all(Array.from({ length: PAIRS }, linkPair));
});
