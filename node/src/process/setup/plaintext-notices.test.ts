import assert from 'node:assert/strict';
import { PassThrough } from 'node:stream';
import { test } from 'node:test';
import { PlaintextConnections } from '../../../lib/tls/plaintext-connections.ts';
import { logPlaintextConnections } from './plaintext-notices.ts';

const from = (remoteAddress: string) => Object.assign(new PassThrough(), { remoteAddress });

test('an address is logged once for each port, and again later while it stays connected', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const connections = new PlaintextConnections();
  const lines: string[] = [];
  logPlaintextConnections(connections, (text) => lines.push(text));
  const brief = from('10.0.0.2');
  connections.add('redis', from('10.0.0.1'));
  connections.add('redis', from('10.0.0.1'));
  connections.add('http', brief);
  brief.emit('close');
  assert.deepEqual(lines.splice(0), [
    '10.0.0.1 uses the redis port without TLS',
    '10.0.0.2 uses the http port without TLS',
  ]);
  for (let minute = 0; minute < 15; minute += 1) t.mock.timers.tick(60_000);
  assert.deepEqual(lines, ['10.0.0.1 uses the redis port without TLS']);
});
