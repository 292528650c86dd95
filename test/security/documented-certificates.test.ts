/** Runs the commands with which the manual creates certificates. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { withoutOpenssl } from '../../node/lib/tls/testing/certificates.ts';

for (const [page, suffix] of [
  ['operate/security.md', 'pem'],
  ['kubernetes/tls.md', 'crt'],
] as const) {
  // Python enables these checks by default from version 3.13 on.
  test(`the certificates of ${page} pass the strict checks of OpenSSL`, { skip: withoutOpenssl }, (t) => {
    const cwd = mkdtempSync(path.join(tmpdir(), 'paxoskv-certificates-'));
    t.after(() => rmSync(cwd, { recursive: true }));
    const text = readFileSync(path.join(import.meta.dirname, '../../docs', page), 'utf8');
    const commands = /^openssl req -x509[^`]*^openssl x509 -req.*/m.exec(text)?.[0];
    assert.ok(commands !== undefined, 'the page creates certificates');
    execFileSync('sh', ['-ec', commands], { cwd, stdio: 'pipe' });
    for (const purpose of ['sslserver', 'sslclient']) {
      const checks = ['-x509_strict', '-purpose', purpose, '-verify_hostname', 'localhost'];
      execFileSync('openssl', ['verify', ...checks, '-CAfile', `ca.${suffix}`, `tls.${suffix}`], { cwd });
    }
  });
}
