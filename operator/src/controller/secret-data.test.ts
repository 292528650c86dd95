import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dataOf } from './secret-data.ts';

test('a Secret that was created from a Windows file has the text that replicas read from it', () => {
  for (const encoding of ['utf8', 'utf16le'] as const) {
    const password = Buffer.from('\uFEFFp\u00e4ss\r\n', encoding).toString('base64');
    const metadata = { name: 'login', uid: 'u', resourceVersion: '1' };
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata, data: { password } };
    assert.deepEqual(dataOf(secret), { password: 'p\u00e4ss\r\n' });
  }
});
