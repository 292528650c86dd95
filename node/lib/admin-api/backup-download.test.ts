import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { test, type TestContext } from 'node:test';
import { BackupInterrupted, type BackupRequest, type BackupStream, openBackup } from './backup-download.ts';
import { HttpClient } from './http-client.ts';

async function backupFrom(
  t: TestContext,
  serve: RequestListener,
  asked?: BackupRequest,
): Promise<BackupStream> {
  const server = createServer(serve).listen(0, '127.0.0.1');
  t.after(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const target = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  return await openBackup((request) => new HttpClient({ keepAlive: false }).open(target, request), asked);
}

const echo: RequestListener = ({ url, headers }, response) => {
  response.writeHead(200, {
    'PaxosKV-Cluster': 'primary',
    'PaxosKV-Slot': '7',
    'PaxosKV-Time': '1000',
    'PaxosKV-Estimated-Bytes': '30',
    'PaxosKV-Content-Check': String(headers['paxoskv-content-check']),
  });
  response.end([url, headers['paxoskv-retain'], headers['paxoskv-standby']].join());
};

test('openBackup() sends its options as headers, and describes the backup', async (t) => {
  const backup = await backupFrom(t, echo, { withContentCheck: true, retainFor: 'standby' });
  const expected = { cluster: 'primary', slot: 7, timeMs: 1_000, estimatedBytes: 30, isChecked: true };
  assert.partialDeepStrictEqual(backup, expected);
  assert.equal(await text(backup.chunks), '/v1/backup,1,standby');
  const plain = await backupFrom(t, echo);
  assert.deepEqual([plain.isChecked, await text(plain.chunks)], [false, '/v1/backup,,']);
});

test('a backup is interrupted if its connection breaks', async (t) => {
  const backup = await backupFrom(t, (_request, response) => response.write('a', () => response.destroy()));
  await assert.rejects(text(backup.chunks), BackupInterrupted);
});

test('a backup is interrupted if the replica falls silent', async (t) => {
  const backup = await backupFrom(t, (_request, response) => response.write('a'), { silenceMs: 20 });
  await assert.rejects(text(backup.chunks), /^BackupInterrupted: no data received for 20 ms$/);
});
