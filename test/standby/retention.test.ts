/** A standby that is unreachable or hung neither holds up its primary nor fills the primary's disks. */
import assert from 'node:assert/strict';
import { readdirSync, statSync } from 'node:fs';
import { connect } from 'node:net';
import path from 'node:path';
import { test } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { growLog, MIB, untilRetained } from '../testing/retained-log.ts';
import { StandbyPair } from '../testing/standby.ts';

function directoryBytes(directory: string): number {
  const sizeOf = (name: string): number =>
    statSync(path.join(directory, name), { throwIfNoEntry: false })?.size ?? 0;
  return readdirSync(directory).reduce((sum, name) => sum + sizeOf(name), 0);
}

test('all replicas keep the log for an absent standby, and free it once the standby has caught up', async (t) => {
  const pair = await StandbyPair.start(t, { replicas: 3, standbyReplicas: 1, replicators: false });
  const { cluster } = pair.first;
  await growLog(cluster, 110);
  await untilRetained(cluster, (bytes) => bytes >= 32 * MIB);
  pair.second.startReplicator();
  await pair.assertSameContent();
  await untilRetained(cluster, (bytes) => bytes === 0);
});

test('a hung standby delays no write, and loses its log at the limit', async (t) => {
  const primary = { environment: { PAXOSKV_STANDBY_RETENTION: '64MiB' } };
  const pair = await StandbyPair.start(t, { primary, link: { roundTripMs: 0 } });
  const { cluster } = pair.first;
  await pair.caughtUp();
  pair.link.cut('silent');
  await growLog(cluster, 110);
  await untilRetained(cluster, (bytes) => bytes > 0);

  // These readers ask for more than the socket buffers hold, and never read it.
  const request =
    'GET /v1/log/entries?from=2 HTTP/1.1\r\nHost: 127.0.0.1\r\nPaxosKV-Wait-Ms: 1000\r\nPaxosKV-Retain: 2\r\n\r\n';
  for (let count = 0; count < 3; count += 1) {
    const socket = connect(cluster.address(0).adminPort, '127.0.0.1').pause();
    socket.on('error', () => socket.destroy()).write(request.repeat(4));
    t.after(() => socket.destroy());
  }
  await growLog(cluster, 150);
  await untilRetained(cluster, (bytes) => bytes === 0);
  // The replica itself needs 64 MiB for its peers, a partly used segment, a spare one, and a snapshot.
  await eventually('the log is deleted', () => directoryBytes(cluster.directoryOf(0)) < 170 * MIB);
  assert.match(cluster.lines(0).join('\n'), /no longer keeping the log .* exceed --standby-retention/);

  pair.link.restore();
  await pair.second.until('the standby names the gap', ({ problem }) => problem?.cause === 'gap');
});
