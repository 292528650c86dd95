import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type BrowserTerms, refusedBrowser } from './browser-guard.ts';

const TERMS: BrowserTerms = { ownHosts: ['db-1.example.com'], isOpen: true, nameless: new Set(['/livez']) };

function refused(host: string | undefined, terms: Partial<BrowserTerms> = {}, target = '/v1/status') {
  const headers = host === undefined ? {} : { host };
  return refusedBrowser({ method: 'GET', url: target, headers }, { ...TERMS, ...terms });
}

test('reserved host names and the own name are accepted', () => {
  const own = [
    undefined,
    'localhost',
    'LOCALHOST:9379',
    'localhost.:9379',
    '127.0.0.1:9379',
    '10.244.0.7',
    '[::1]:9379',
    '[fd00::7]',
    'db-1.example.com:9379',
    'DB-1.example.com.',
    'paxoskv',
    'replica-0.paxoskv_default:8379',
    'demo.team-1',
    'demo-0.demo-peers.shop.svc:9379',
    'demo-admin.shop.svc.cluster.local:9379',
    'machine.local',
    'ip-10-0-0-7.ec2.internal',
  ];
  for (const host of own) assert.equal(refused(host), undefined, host);
});

test('other host names need a secret', () => {
  const others = [
    'evil.example:9379',
    'db-1.example.com.evil.example',
    'localhost.evil.example',
    '127.0.0.1.evil.example',
    'svc.evil.example',
    'evil.svc.example',
    '[evil.example]:9379',
    '[127.0.0.1]',
    '127.0.0.1:9379:evil.example',
    'evil.example..',
    'evil.xn--p1ai',
  ];
  for (const host of others) assert.equal(refused(host)?.status, 403, host);
  assert.match(
    refused('evil.example:9379')?.detail ?? '',
    /the Host header must be "db-1\.example\.com", an IP address, .*: it is "evil\.example:9379"$/,
  );
});

test('where a secret is wanted anyway, and for probes, the name does not count', () => {
  assert.equal(refused('evil.example', { isOpen: false }), undefined);
  assert.equal(refused('evil.example', {}, '/livez'), undefined);
  assert.equal(refused('evil.example', {}, '/livez?verbose')?.status, 403);
});

test('a page of another site changes nothing, with a secret or without', () => {
  const headers = { host: 'localhost:9379', 'sec-fetch-site': 'cross-site' };
  for (const isOpen of [false, true]) {
    const terms = { ...TERMS, isOpen };
    for (const method of ['POST', 'PUT', 'DELETE', 'PATCH']) {
      const problem = refusedBrowser({ method, url: '/livez', headers }, terms);
      assert.equal(problem?.name, 'foreign-page', method);
    }
    for (const method of ['GET', 'HEAD', 'OPTIONS']) {
      assert.equal(refusedBrowser({ method, url: '/v1/status', headers }, terms), undefined, method);
    }
  }
});

const HOST = 'db.example:8379';

const refusedChange = (headers: Record<string, string | undefined>) =>
  refusedBrowser({ method: 'POST', headers }, { ownHosts: [], isOpen: false });

test('programs and pages of the port itself may change things, pages of other sites may not', () => {
  const own = [
    {},
    { origin: 'http://db.example:8379' },
    { origin: 'http://DB.example:8379' },
    { 'sec-fetch-site': 'same-origin', origin: 'https://db.example:8379' },
    { 'sec-fetch-site': 'none' },
    { host: 'db.example:80', origin: 'http://db.example' },
    { host: 'db.example', origin: 'https://db.example:443' },
    { host: '[::1]:8379', origin: 'http://[::1]:8379' },
  ];
  for (const headers of own) assert.equal(refusedChange({ host: HOST, ...headers }), undefined);
  const others = [
    { 'sec-fetch-site': 'cross-site' },
    { 'sec-fetch-site': 'same-site', origin: 'http://db.example:8379' },
    { 'sec-fetch-site': 'same-origin, cross-site' },
    { 'sec-fetch-site': '' },
    { origin: 'http://evil.example' },
    { origin: 'http://db.example' },
    { origin: 'http://db.example:8379.evil.example' },
    { origin: 'null' },
    { origin: '' },
    { host: 'localhost', origin: 'file://' },
    { 'sec-fetch-site': 'none', origin: 'http://evil.example' },
  ];
  for (const headers of others) {
    assert.equal(refusedChange({ host: HOST, ...headers })?.status, 403, JSON.stringify(headers));
  }
});

test('a refusal names the header, the value and the rule', () => {
  assert.match(
    refusedChange({ host: HOST, 'sec-fetch-site': 'cross-site' })?.detail ?? '',
    /Sec-Fetch-Site must be same-origin or none: it is "cross-site"$/,
  );
  assert.match(
    refusedChange({ host: HOST, origin: 'http://evil.example' })?.detail ?? '',
    /Origin must match the Host header, "db\.example:8379": it is "http:\/\/evil\.example"$/,
  );
});

test('a pod accepts the names of Services, but not a top-level domain through a forwarded port', () => {
  const terms = { ownHosts: ['kv-0.kv-peers.dev.svc.corp.example'], isOpen: true };
  const statusAt = (localAddress: string, host: string) =>
    refusedBrowser({ headers: { host }, socket: { localAddress } }, terms)?.status;
  for (const host of ['kv.dev:8379', 'kv-1.kv-peers.dev', 'kv.dev.svc', 'alias.other.svc.corp.example'])
    assert.equal(statusAt('::ffff:10.244.0.7', host), undefined, host);
  for (const host of ['kv.dev.svc.evil.example', 'corp.example', 'evil.app'])
    assert.equal(statusAt('10.244.0.7', host), 403, host);
  assert.equal(statusAt('::ffff:127.0.0.1', 'evil.dev'), 403);
});
