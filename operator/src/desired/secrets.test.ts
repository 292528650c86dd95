import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EXTERNAL_SERVICES } from '../resource/testing/accepted-specs.ts';
import { authSecret, authSecretName } from './auth-secret.ts';
import { certificate } from './certificate.ts';
import { clusterSecret, firstSecret } from './cluster-secret.ts';
import { orders } from './orders.ts';
import type { OwnedObject } from './owned-object.ts';
import { serviceAccount } from './service-account.ts';
import { serviceBinding } from './service-binding.ts';
import { specOf, inputExample } from './testing/input-example.ts';

function textsOf(object: OwnedObject | undefined): Record<string, string> {
  const data = object?.['data'] as Record<string, string>;
  return Object.fromEntries(
    Object.entries(data).map(([key, value]) => [key, Buffer.from(value, 'base64').toString()]),
  );
}

test('authSecret() has everything that a client needs to connect', () => {
  assert.deepEqual(textsOf(authSecret(inputExample())), {
    type: 'redis',
    provider: 'paxoskv',
    host: 'demo.shop.svc',
    port: '6379',
    username: 'default',
    password: 'open sesame',
    uri: 'redis://default:open%20sesame@demo.shop.svc:6379',
    url: 'redis://default:open%20sesame@demo.shop.svc:6379',
  });
  assert.match(textsOf(authSecret(inputExample({ tls: { secretName: 'mine' } })))['uri'] ?? '', /^rediss:/);
});

test('authSecret() keeps both passwords during a change, and uses the first in the URI', () => {
  const texts = textsOf(authSecret(inputExample({}, { password: 'new\nold' })));
  assert.equal(texts['password'], 'new\nold');
  assert.equal(texts['uri'], 'redis://default:new@demo.shop.svc:6379');
});

test('authSecretName() is the name in the spec, the generated one, or undefined', () => {
  const cases: [object, string | undefined, boolean][] = [
    [{}, 'demo-auth', true],
    [{ secretName: 'mine' }, 'mine', false],
    [{ enabled: false }, undefined, false],
  ];
  for (const [auth, name, made] of cases) {
    const input = inputExample({ auth });
    assert.equal(authSecretName(input), name);
    assert.equal(authSecret(input) !== undefined, made);
  }
});

test('firstSecret() reads the file as replicas do, one character per byte', () => {
  const cases: [string, string | undefined][] = [
    ['one\ntwo', 'one'],
    ['\r\n# of 2026\r\none\r\ntwo', 'one'],
    ['#one', '#one'],
    ['\u00fc\n', '\u00c3\u00bc'],
    ['\n# nothing\n', undefined],
  ];
  for (const [text, shown] of cases) assert.equal(firstSecret(text), shown, JSON.stringify(text));
});

test('clusterSecret() has only the secret', () => {
  const object = clusterSecret(inputExample(), 'c'.repeat(43));
  assert.equal(object.metadata.name, 'demo-cluster-secret');
  assert.deepEqual(textsOf(object), { secret: 'c'.repeat(43) });
});

test('certificate() has all host names of the replicas', () => {
  const input = inputExample({
    tls: { certManager: { issuerRef: { name: 'ca', kind: 'ClusterIssuer' } } },
  });
  const spec = specOf(certificate(input));
  assert.deepEqual(spec.issuerRef, { name: 'ca', kind: 'ClusterIssuer', group: 'cert-manager.io' });
  for (const name of ['*.demo-peers.shop.svc', 'demo.shop.svc', 'demo-leader.shop.svc', 'localhost']) {
    assert.ok(spec.dnsNames.includes(name), name);
  }
  assert.doesNotMatch(
    String(spec.dnsNames),
    /cluster\.local/,
    'another name would issue the certificate again',
  );
  assert.ok(spec.usages.includes('server auth') && spec.usages.includes('client auth'));
  assert.equal(certificate(inputExample({ tls: { secretName: 'mine' } })), undefined);
  assert.equal(certificate({ ...input, served: { ...input.served, certificate: false } }), undefined);
});

test('orders() has the startup orders as JSON', () => {
  const object = orders(inputExample({}, { orders: { removedReplicas: ['a'] } }));
  assert.deepEqual(object['data'], { 'orders.json': '{"removedReplicas":["a"]}' });
});

test('serviceAccount() has no token', () => {
  assert.equal(serviceAccount(inputExample())['automountServiceAccountToken'], false);
});

test('serviceBinding() has the authority and a URI for each address', () => {
  const spec = { ...EXTERNAL_SERVICES, tls: { secretName: 'mine' } };
  const tls = { ...inputExample(spec).tls, authority: 'PEM' };
  assert.deepEqual(textsOf(serviceBinding(inputExample(spec, { binding: { password: '@' }, tls }))), {
    type: 'redis',
    provider: 'paxoskv',
    host: 'demo.shop.svc',
    port: '6379',
    username: 'default',
    password: '@',
    certificates: 'PEM',
    url: 'rediss://default:%40@demo.shop.svc:6379',
    'ca.crt': 'PEM',
    uri: 'rediss://default:%40@demo.shop.svc:6379',
    'tls-uri': 'rediss://default:%40@demo.shop.svc:6379',
    'write-uri': 'rediss://default:%40@demo-leader.shop.svc:6379',
    'read-uri': 'rediss://default:%40@demo-read.shop.svc:6379',
    'external-write-uri': 'rediss://default:%40@kv.example.com:443',
    'external-read-uri': 'rediss://default:%40@[2001:db8::1]:30078',
  });
});
