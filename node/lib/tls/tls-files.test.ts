import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { copyFileSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { text as textOf } from 'node:stream/consumers';
import { test } from 'node:test';
import { connect, createServer } from 'node:tls';
import { readAgain } from '../../src/auth/testing/secret-files.ts';
import { InvalidInput } from '../errors.ts';
import { Authority, withoutOpenssl } from './testing/certificates.ts';
import { readTlsFiles, type TlsFileNames } from './tls-files.ts';
import { Tls } from './tls.ts';

/** Rewrites the file as a Windows editor would save text that was copied from a manifest. */
function saved(name: string): string {
  const text = readFileSync(name, 'utf8').replaceAll(/^/gm, '    ').replaceAll('\n', '\r\n');
  writeFileSync(`${name}.saved`, `\uFEFF${text}`);
  return `${name}.saved`;
}

function replace(from: string, to: string): void {
  copyFileSync(from, `${to}.new`);
  renameSync(`${to}.new`, to);
}

test(
  'readTlsFiles() takes files that belong together, and says whose they are',
  { skip: withoutOpenssl },
  (t) => {
    const authority = new Authority(t);
    const material = readTlsFiles(authority.replicaFiles('DNS:db-0.db,IP:10.0.0.1'));
    assert.match(
      material.text,
      /^the certificate for DNS:db-0\.db, IP Address:10\.0\.0\.1, valid until .* GMT$/,
    );
  },
);

test(
  'readTlsFiles() refuses bad files by option, value and rule, and quotes no key',
  { skip: withoutOpenssl },
  (t) => {
    const authority = new Authority(t);
    const good = authority.replicaFiles();
    const file = (name: string, text: string | Buffer) => {
      const full = path.join(authority.directory, name);
      writeFileSync(full, text);
      return full;
    };
    const pem = readFileSync(good.certificate, 'utf8');
    const broken = pem.replace(/\n\w{4}/, '\n!!!!');
    const request = execFileSync('openssl', ['req', '-new', '-key', good.key, '-subj', '/CN=a']);
    const locked = path.join(authority.directory, 'locked.key');
    execFileSync('openssl', ['pkcs8', '-topk8', '-in', good.key, '-out', locked, '-passout', 'pass:hush']);
    const cases: [Partial<TlsFileNames>, RegExp][] = [
      [
        { certificate: '/nowhere' },
        /^--tls-cert-file must be a readable file \(ENOENT\): it is "\/nowhere"$/,
      ],
      [
        { certificate: file('empty', '') },
        /^--tls-cert-file must contain a certificate in PEM, but it is empty: it is /,
      ],
      [
        { certificate: good.key, key: good.certificate },
        /^--tls-cert-file must contain a certificate in PEM, but it contains a private key: it is /,
      ],
      [
        { certificate: file('request', request) },
        /, but it contains a certificate request, which a CA must sign/,
      ],
      [
        { certificate: file('cut', pem.slice(0, 200)) },
        /, but the end of its certificate is missing: it is /,
      ],
      [
        { certificate: file('der', new X509Certificate(pem).raw) },
        /, but it is binary: "openssl x509 -inform der -in FILE" writes a certificate as PEM/,
      ],
      [
        { certificate: file('utf16', Buffer.from(pem, 'utf16le')) },
        /contains zero bytes, as UTF-16 without the mark does/,
      ],
      [{ certificate: file('broken', broken) }, /^--tls-cert-file must contain valid certificates \(/],
      [
        { key: good.certificate },
        /^--tls-key-file must contain a private key in PEM without a passphrase, but it contains a certificate: it is /,
      ],
      [
        { key: locked },
        / without a passphrase, but its key has a passphrase: "openssl pkey -in FILE -out NEWFILE"/,
      ],
      [
        { key: file('cut.key', readFileSync(good.key, 'utf8').slice(0, 80)) },
        /, but its key is damaged: it is /,
      ],
      [
        { key: authority.issue().key },
        /^--tls-key-file must contain the key of the first certificate in --tls-cert-file: it is /,
      ],
      [
        { authority: file('none', 'text') },
        /^--tls-ca-file must contain a certificate in PEM, but it has no line that begins with -----BEGIN: it is /,
      ],
      [
        { authority: good.certificate },
        /^--tls-ca-file must contain only CA certificates, not the certificate of CN=issued 1/,
      ],
      [
        { clientAuthority: file('nil', '') },
        /^--tls-client-ca-file must contain a certificate in PEM, but it is empty/,
      ],
      [
        { key: file('large', Buffer.alloc(2 ** 21)) },
        /^--tls-key-file must be a file of at most 1048576 bytes: it is /,
      ],
    ];
    for (const [changes, rule] of cases) {
      assert.throws(
        () => readTlsFiles({ ...good, ...changes }),
        (error) => error instanceof InvalidInput && rule.test(error.message),
        String(rule),
      );
    }
  },
);

test(
  'files that editors have marked, ended as Windows does or moved to the right work as they are meant',
  { skip: withoutOpenssl },
  async (t) => {
    const authority = new Authority(t);
    const good = authority.replicaFiles('DNS:localhost');
    const material = readTlsFiles({
      certificate: saved(good.certificate),
      key: saved(good.key),
      authority: saved(good.authority),
      clientAuthority: undefined,
    });
    const { certificate: cert, key, authority: ca } = material;
    const server = createServer({ cert, key, ca, requestCert: true, rejectUnauthorized: true }, (socket) =>
      socket.end('welcome'),
    );
    t.after(() => server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    const socket = connect({ port, host: '127.0.0.1', servername: 'localhost', cert, key, ca });
    assert.equal(await textOf(socket), 'welcome');
  },
);

test(
  'new files are taken together; bad ones leave the old in force and are reported',
  { skip: withoutOpenssl },
  async (t) => {
    const authority = new Authority(t);
    const names = authority.replicaFiles('DNS:old');
    const reports: string[] = [];
    const tls = new Tls(names, (text) => reports.push(text), 2);
    t.after(() => tls.close());
    assert.match(tls.text, /DNS:old/);
    const next = authority.issue('DNS:new');
    replace(next.certificate, names.certificate);
    await readAgain(reports, 1);
    assert.match(
      reports[0] ?? '',
      /not reloaded: --tls-key-file must contain the key of .*; still using .*DNS:old/,
    );
    assert.match(tls.text, /DNS:old/);
    replace(next.key, names.key);
    await readAgain(reports, 2);
    assert.match(reports[1] ?? '', /^TLS files reloaded: the certificate for DNS:new, valid/);
    assert.match(tls.text, /DNS:new/);
  },
);
