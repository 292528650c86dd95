import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EXTERNAL_SERVICES } from '../resource/testing/accepted-specs.ts';
import { certificate } from './certificate.ts';
import { leaderService } from './leader-service.ts';
import { readService } from './read-service.ts';
import { statefulSet } from './stateful-set.ts';
import { inputExample, specOf } from './testing/input-example.ts';

const input = inputExample({ ...EXTERNAL_SERVICES, tls: { certManager: { issuerRef: { name: 'ca' } } } });
const argsOf = (spec: object): string[] =>
  specOf(statefulSet(inputExample(spec))).template.spec.containers[0].args;

test('replicas announce the external address for writes rather than that for reads', () => {
  assert.ok(argsOf(EXTERNAL_SERVICES).includes('--load-balancer=kv.example.com:5379'));
  assert.ok(
    argsOf({ readService: EXTERNAL_SERVICES.readService }).includes('--load-balancer=[2001:db8::1]:30079'),
  );
});

test('the certificate names the Service for reads and all external hosts', () => {
  const { dnsNames, ipAddresses } = specOf(certificate(input));
  assert.ok(dnsNames.includes('kv.example.com') && dnsNames.includes('demo-read.shop.svc'));
  assert.deepEqual(ipAddresses, ['127.0.0.1', '2001:db8::1']);
});

test('each Service has its own settings', () => {
  assert.deepEqual(specOf(leaderService(input)).loadBalancerSourceRanges, ['192.0.2.0/24']);
  assert.equal(specOf(readService(input)).ports[0].nodePort, 30_078);
});

test('the Service for reads selects the followers, or all pods if none is ready', () => {
  assert.equal(specOf(readService(input)).selector['paxoskv.dev/role'], 'follower');
  assert.equal(
    specOf(readService({ ...input, followerKnown: false })).selector['paxoskv.dev/role'],
    undefined,
  );
});
