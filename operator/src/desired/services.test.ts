import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clientService } from './client-service.ts';
import { podSelector, podSelectorText } from './labels.ts';
import { leaderService } from './leader-service.ts';
import { peerService } from './peer-service.ts';
import { podTemplate } from './pod-template.ts';
import { specOf, inputExample } from './testing/input-example.ts';

test('peerService() publishes pods that are not ready', () => {
  const service = peerService(inputExample());
  const spec = specOf(service);
  assert.equal(service.metadata.name, 'demo-peers');
  assert.equal(spec.clusterIP, 'None');
  assert.deepEqual(spec.selector, podSelector('demo'));
  assert.equal(spec.publishNotReadyAddresses, true);
});

test('clientService() has the client ports, and the type and annotations in the spec', () => {
  const service = { type: 'NodePort', allowWithoutTls: true, annotations: { 'example.com/a': 'b' } };
  const object = clientService(inputExample({ service }));
  const spec = specOf(object);
  assert.equal(spec.type, 'NodePort');
  assert.ok(!('allowWithoutTls' in spec));
  assert.equal(object.metadata.annotations['example.com/a'], 'b');
  assert.ok(!('publishNotReadyAddresses' in spec));
  assert.deepEqual(
    spec.ports.map(({ name, port }: { name: string; port: number }) => [name, port]),
    [
      ['redis', 6379],
      ['http', 8379],
      ['cluster', 5379],
    ],
  );
});

test("a Service prefers the client's zone only on request, under the name that every API server accepts", () => {
  assert.ok(!('trafficDistribution' in specOf(clientService(inputExample()))));
  for (const trafficDistribution of ['PreferSameZone', 'PreferClose']) {
    const input = inputExample({ service: { trafficDistribution } });
    assert.equal(specOf(clientService(input)).trafficDistribution, 'PreferClose');
    assert.ok(!('trafficDistribution' in specOf(leaderService(input))));
  }
});

test('leaderService() selects the leader, or all pods while no leader is known', () => {
  const [known, unknown] = [true, false].map((leaderKnown) =>
    specOf(leaderService(inputExample({}, { leaderKnown }))),
  );
  assert.deepEqual([known.publishNotReadyAddresses, unknown.publishNotReadyAddresses], [true, undefined]);
  assert.deepEqual(known.selector, { ...unknown.selector, 'paxoskv.dev/role': 'leader' });
  assert.deepEqual(unknown.selector, { ...podSelector('demo'), 'paxoskv.dev/serving': 'true' });
});

test('the target ports of Services exist in the pods', () => {
  const input = inputExample();
  const { spec } = podTemplate(input);
  const names = spec.containers[0]?.ports?.map(({ name }) => name) ?? [];
  for (const service of [peerService(input), clientService(input), leaderService(input)]) {
    for (const { targetPort } of specOf(service).ports) assert.ok(names.includes(targetPort), targetPort);
  }
});

test('podSelectorText() is the selector as a string', () => {
  assert.equal(
    podSelectorText('demo'),
    'app.kubernetes.io/name=paxoskv,app.kubernetes.io/component=replica,paxoskv.dev/cluster=demo',
  );
});
