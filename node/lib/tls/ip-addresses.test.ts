/** Some releases of Node.js never match an IPv6 address with a certificate. A supported one must. */
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { checkServerIdentity } from 'node:tls';
import { Authority, withoutOpenssl } from './testing/certificates.ts';

const skip =
  withoutOpenssl ||
  (process.platform === 'darwin' && 'macOS may have an earlier release than the pinned one');

test(
  'a certificate is valid for the IPv4 and IPv6 addresses that it names, and for no other',
  { skip },
  (t) => {
    const issued = new Authority(t).issue('DNS:kv.test,IP:192.0.2.1,IP:2001:db8::1');
    const certificate = new X509Certificate(readFileSync(issued.certificate)).toLegacyObject();
    const isValidFor = (host: string) => checkServerIdentity(host, certificate) === undefined;
    assert.deepEqual(['192.0.2.1', '2001:db8::1', '192.0.2.2', '2001:db8::2'].map(isValidFor), [
      true,
      true,
      false,
      false,
    ]);
  },
);
