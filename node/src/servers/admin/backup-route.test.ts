import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { test, type TestContext } from 'node:test';
import type { Halt } from '../../../lib/admin-api/halt.ts';
import { HttpListener } from '../http/transport/listener.ts';
import { application } from '../http/transport/routes.ts';
import { Failure } from '../../replica/replica-api.ts';
import { eventually } from '../../../lib/testing/eventually.ts';
import { addBackupRoute } from './backup-route.ts';

function serve(t: TestContext, addRoutes: Parameters<typeof application>[0]): Promise<number> {
  const listener = new HttpListener(application(addRoutes), {
    tls: undefined,
    server: 'admin',
    observer: undefined,
  });
  t.after(() => new Promise<void>((resolve) => listener.close(resolve)));
  return new Promise<number>((resolve) => {
    listener.listen('127.0.0.1', 0, (_error, bound) => resolve(bound));
  });
}

test('a backup that waits while the replica halts gets status 503', async (t) => {
  let halt: Halt | undefined;
  const port = await serve(t, (routes) =>
    addBackupRoute(
      routes,
      { status: () => ({ halt }) },
      { mustWait: true, openBackup: () => assert.fail('the store holds part of a command') },
      {
        request: (begun) => {
          begun(new Failure('unknown', 'the check was abandoned'));
          halt = { slot: 4, position: 1, command: 'SET', error: 'TypeError' };
        },
      },
      { hold: () => undefined },
    ),
  );
  const response = await fetch(`http://127.0.0.1:${port}/v1/backup`, {
    headers: { 'PaxosKV-Content-Check': 'true' },
    signal: AbortSignal.timeout(30_000),
  });
  assert.equal(response.status, 503);
  assert.match(await response.text(), /halted because applying slot 4, command 1/);
});

test('a backup lets the event loop turn although its client never makes it wait', async (t) => {
  const events: string[] = [];
  let chunks = 0;
  const backup = {
    slot: 5,
    stampMs: 1,
    cluster: '00'.repeat(16),
    keys: 1,
    estimatedBytes: 1,
    next: () => {
      chunks += 1;
      if (chunks === 1) setImmediate(() => events.push('turn'));
      if (chunks <= 100) return Buffer.from('x');
      events.push('end');
      return undefined;
    },
    whenReady: (resume: () => void) => resume(),
    close: () => undefined,
  };
  const port = await serve(t, (routes) =>
    addBackupRoute(
      routes,
      { status: () => ({ halt: undefined }) },
      { openBackup: () => backup },
      { request: (begun) => begun(5) },
      { hold: () => undefined },
    ),
  );
  assert.equal(await (await fetch(`http://127.0.0.1:${port}/v1/backup`)).text(), 'x'.repeat(100));
  assert.deepEqual(events, ['turn', 'end']);
});

test('a client that takes a backup too slowly is disconnected, and the backup is closed', async (t) => {
  let closed = 0;
  const endless = {
    slot: 5,
    stampMs: 1,
    cluster: '00'.repeat(16),
    keys: 1,
    estimatedBytes: 1,
    next: () => Buffer.alloc(64 * 1024),
    whenReady: (resume: () => void) => resume(),
    close: () => {
      closed += 1;
    },
  };
  const port = await serve(t, (routes) =>
    addBackupRoute(
      routes,
      { status: () => ({ halt: undefined }) },
      { openBackup: () => endless },
      { request: (begun) => begun(5) },
      { hold: () => undefined },
      200,
    ),
  );
  const slow = connect(port, '127.0.0.1');
  await once(slow, 'connect');
  slow.on('error', () => undefined).write('GET /v1/backup HTTP/1.1\r\nHost: a\r\n\r\n');
  await once(slow, 'data');
  // Read a little at intervals, so that the connection is never idle for long.
  slow.pause();
  const sips = setInterval(() => slow.read(1_000), 20);
  t.after(() => {
    clearInterval(sips);
    slow.destroy();
  });
  await eventually('the stream is closed', () => closed === 1);
});
