import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { suite, test } from 'node:test';
import { connect, createServer } from 'node:tls';
import { withoutOpenssl } from '../../../node/lib/tls/testing/certificates.ts';
import type { PemFiles } from './certificates.ts';
import { carryOut } from './issuer.ts';
import { nextStep, type PkiState } from './renewal.ts';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const POD = 'demo-0.demo-peers.shop.svc';
const EMPTY: PkiState = {
  authority: undefined,
  server: undefined,
  authorityCopy: undefined,
  publishedId: undefined,
  replacedId: undefined,
  hosts: ['*.demo-peers.shop.svc', 'demo', '127.0.0.1'],
  nowMs: Date.now(),
};

type Settled = PkiState & { readonly steps: readonly string[]; readonly lostId?: string };

/** Executes steps until none is left. */
async function settled(start: PkiState): Promise<Settled> {
  let state = start;
  const steps: string[] = [];
  while (steps.length < 5) {
    const step = nextStep(state);
    if (step.kind === 'none') return { ...state, steps };
    if (step.kind === 'lost') return { ...state, steps: [...steps, 'lost'], lostId: step.id };
    const { secret, files } = await carryOut(step, state);
    state = { ...state, [secret]: { ...state[secret], ...files } };
    steps.push(step.kind);
  }
  return assert.fail(`the steps do not end: ${steps.join(', ')}`);
}

const later = (state: PkiState, ms: number): Promise<Settled> =>
  settled({ ...state, nowMs: state.nowMs + ms });
const file = (files: PemFiles | undefined, key: string): string => files?.[key] ?? '';
const credentials = ({ server }: PkiState): object => ({
  cert: file(server, 'tls.crt'),
  key: file(server, 'tls.key'),
  ca: file(server, 'ca.crt'),
});

/** Whether two replicas with these files complete a handshake in which each verifies the other. */
async function canConnect(client: PkiState, other: PkiState): Promise<boolean> {
  const server = createServer({ ...credentials(other), requestCert: true }, (socket) => socket.end('hello'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const socket = connect({ ...credentials(client), host: '127.0.0.1', port, servername: POD });
  try {
    return (await socket.toArray()).join('') === 'hello';
  } catch {
    return false;
  } finally {
    server.close();
  }
}

const first = await settled(EMPTY);

suite('managed certificates', () => {
  test('begin with an authority and a certificate with which replicas verify each other', async () => {
    assert.deepEqual(first.steps, ['createAuthority', 'issue']);
    assert.equal(await canConnect(first, first), true);
    assert.equal(await canConnect(first, await settled(EMPTY)), false);
    assert.ok(!Object.values(first.server ?? {}).includes(file(first.authority, 'ca.key')));
  });

  test('are renewed after 60 of their 90 days, by the same authority', async () => {
    assert.deepEqual((await later(first, 59 * DAY_MS)).steps, []);
    for (const days of [61, 100]) {
      const renewed = await later(first, days * DAY_MS);
      assert.deepEqual(renewed.steps, ['issue']);
      assert.equal(file(renewed.server, 'ca.crt'), file(first.server, 'ca.crt'));
      const { validToDate } = new X509Certificate(file(renewed.server, 'tls.crt'));
      assert.equal(Math.round((validToDate.getTime() - renewed.nowMs) / DAY_MS), 90);
    }
  });

  test('are issued again when the names change', async () => {
    const hosts = [...EMPTY.hosts, 'Kv.example.com', '2001:DB8::1', '::ffff:192.0.2.1', '::1', '192.0.2.7'];
    const named = await settled({ ...first, hosts });
    assert.deepEqual(named.steps, ['issue']);
    const certificate = new X509Certificate(file(named.server, 'tls.crt'));
    assert.ok(certificate.checkHost('kv.example.com') && certificate.checkIP('2001:db8:0::1'));
    assert.deepEqual((await settled({ ...named, hosts: EMPTY.hosts })).steps, ['issue']);
  });

  test('are repaired in a way that running replicas accept', async () => {
    const foreign = (await settled(EMPTY)).server;
    const damages: readonly (readonly [Partial<PkiState>, readonly string[]])[] = [
      [{ server: undefined }, ['issue']],
      [{ server: { ...first.server, 'tls.crt': 'text' } }, ['issue']],
      [{ server: { ...first.server, 'tls.key': file(foreign, 'tls.key') } }, ['issue']],
      [{ server: { ...foreign, 'ca.crt': file(first.server, 'ca.crt') } }, ['issue']],
      [{ server: { ...first.server, 'ca.crt': 'text' } }, ['publish']],
      [{ authority: { ...first.authority, 'ca.crt': 'text' } }, ['renewAuthority', 'publish']],
      [{ authority: undefined, authorityCopy: first.authority }, ['restoreAuthority']],
    ];
    for (const [damage, steps] of damages) {
      const repaired = await settled({ ...first, ...damage });
      assert.deepEqual(repaired.steps, steps);
      assert.equal(await canConnect(first, repaired), true);
    }
  });

  test('keep working for a client with the old ca.crt after the authority is renewed', async () => {
    const old = await settled({ ...EMPTY, nowMs: EMPTY.nowMs - 7 * 365 * DAY_MS });
    const renewed = await settled({ ...old, nowMs: EMPTY.nowMs });
    assert.deepEqual(renewed.steps, ['renewAuthority', 'issue']);
    const oldTrust = file(old.server, 'ca.crt');
    assert.notEqual(file(renewed.server, 'ca.crt'), oldTrust);
    assert.equal(
      await canConnect({ ...renewed, server: { ...renewed.server, 'ca.crt': oldTrust } }, renewed),
      true,
    );
  });

  test('get no new authority unasked, until the certificate is about to expire', async () => {
    const lost = { ...first, authority: undefined };
    assert.deepEqual((await later(lost, 88 * DAY_MS)).steps, ['lost']);
    assert.deepEqual((await settled({ ...lost, server: undefined, publishedId: 'abc' })).steps, ['lost']);
    assert.deepEqual((await settled({ ...lost, replacedId: 'another one' })).steps, ['lost']);
    assert.deepEqual((await later(lost, 89.5 * DAY_MS)).steps, ['replaceAuthority', 'publish']);
  });

  test('move to a new authority in steps, each of which can talk to the one before', async () => {
    const start = await settled({ ...EMPTY, nowMs: EMPTY.nowMs - 3 * HOUR_MS });
    const { lostId: replacedId } = await settled({ ...start, authority: undefined });
    for (const authority of [start.authority, undefined]) {
      const trusted = await settled({ ...start, authority, replacedId });
      assert.deepEqual((await later(trusted, HOUR_MS - 1)).steps, []);
      const signed = await later(trusted, HOUR_MS);
      const dropped = await later(signed, HOUR_MS);
      assert.deepEqual(
        [trusted.steps, signed.steps, dropped.steps],
        [['replaceAuthority', 'publish'], ['issue'], ['publish']],
      );
      for (const [one, other] of [
        [start, trusted],
        [trusted, signed],
        [signed, dropped],
      ] as const)
        assert.equal(await canConnect(one, other), true);
      assert.equal(await canConnect(start, dropped), false);
    }
  });

  test('pass the strict checks of OpenSSL', { skip: withoutOpenssl }, (t) => {
    const cwd = mkdtempSync(path.join(tmpdir(), 'paxoskv-pki-'));
    t.after(() => rmSync(cwd, { recursive: true }));
    for (const name of ['ca.crt', 'tls.crt']) writeFileSync(path.join(cwd, name), file(first.server, name));
    for (const purpose of ['sslserver', 'sslclient']) {
      const checks = ['-x509_strict', '-purpose', purpose, '-verify_hostname', POD];
      execFileSync('openssl', ['verify', ...checks, '-CAfile', 'ca.crt', 'tls.crt'], { cwd });
    }
  });
});
