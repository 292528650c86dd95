import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clientService } from './client-service.ts';
import { desiredObjects } from './desired-objects.ts';
import { networkPolicy } from './network-policy.ts';
import { statefulSet } from './stateful-set.ts';
import { inputExample, specOf } from './testing/input-example.ts';

const podOf = (spec: object) => specOf(statefulSet(inputExample(spec))).template.spec;
const optionsOf = (spec: object): string[] =>
  podOf(spec).containers[0].args.filter((option: string) => option.startsWith('--sentinel'));

test('without spec.sentinel, no object mentions the port', () => {
  assert.doesNotMatch(JSON.stringify(desiredObjects(inputExample({ readService: {} }))), /sentinel|26379/i);
});

test('spec.sentinel opens the port on the pods, the Service and the network policy', () => {
  const spec = { sentinel: {}, networkPolicy: { enabled: true, clients: [{ podSelector: {} }] } };
  assert.deepEqual(optionsOf(spec), [
    '--sentinel-port=26379',
    '--sentinel-master-name=mymaster',
    '--sentinel-master-address=demo.shop.svc:6379',
    '--sentinel-addresses=demo.shop.svc:26379,demo.shop.svc:26380',
  ]);
  const port = { name: 'sentinel', protocol: 'TCP' };
  assert.deepEqual(podOf(spec).containers[0].ports.at(-1), { ...port, containerPort: 26_379 });
  const input = inputExample(spec);
  assert.deepEqual(specOf(clientService(input)).ports.slice(-2), [
    { ...port, port: 26_379, targetPort: 'sentinel' },
    { ...port, name: 'sentinel-2', port: 26_380, targetPort: 'sentinel' },
  ]);
  const { from, ports } = specOf(networkPolicy(input)).ingress[1];
  assert.deepEqual([from, ports.at(-1).port], [[{ podSelector: {} }], 26_379]);
});

test('an external address is listed as a Sentinel only if its ports are known', () => {
  const external = { host: '2001:db8::1' };
  assert.equal(
    optionsOf({ sentinel: {}, service: { type: 'LoadBalancer', external } }).at(-1),
    '--sentinel-addresses=[2001:db8::1]:26379,[2001:db8::1]:26380',
  );
  const service = { type: 'NodePort', external, nodePorts: { redis: 30_001, cluster: 30_002 } };
  const objects = desiredObjects(inputExample({ sentinel: {}, service }));
  assert.doesNotMatch(JSON.stringify(objects), /sentinel-addresses|26380/);
});

test('the replicas get the master name, the password and the external address', () => {
  const spec = {
    sentinel: { masterName: 'orders', secretName: 'watchers' },
    service: { type: 'LoadBalancer', external: { host: 'kv.example.com', redisPort: 443 } },
  };
  assert.deepEqual(optionsOf(spec).slice(1), [
    '--sentinel-master-name=orders',
    '--sentinel-master-address=kv.example.com:443',
    '--sentinel-password-file=/run/paxoskv/sentinel-auth/password',
  ]);
  assert.equal(podOf(spec).volumes.at(-1).secret.secretName, 'watchers');
});
