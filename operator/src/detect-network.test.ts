import assert from 'node:assert/strict';
import { test } from 'node:test';
import { desiredObjects } from './desired/desired-objects.ts';
import { inputExample } from './desired/testing/input-example.ts';
import { detectNetwork } from './detect-network.ts';

const NO_FILES = { hosts: '', resolvConf: '' };

test('the cluster domain is taken from the search list of a pod', () => {
  for (const [search, domain] of [
    ['ops.svc.k8s.example svc.k8s.example k8s.example lan', 'k8s.example'],
    ['svc.svc.corp. svc.corp.', 'corp'],
    ['svc.office.example office.example', 'cluster.local'],
  ]) {
    const resolvConf = `nameserver fd00::a\nsearch ${search}\noptions ndots:5\n`;
    assert.equal(detectNetwork({}, { hosts: '', resolvConf }).domain, domain);
  }
});

test('replicas, their init containers and the archiver listen on IPv6 if Services or pods prefer it', () => {
  const [ipv4, both] = [
    ['0.0.0.0', '0.0.0.0'],
    ['::', '::', '::'],
  ];
  for (const [service, pod, expected] of [
    ['10.96.0.1', ['10.1.0.5'], ipv4],
    ['10.96.0.1', ['10.1.0.5', 'fd01::5'], ipv4],
    ['10.96.0.1', ['fd01::5', '10.1.0.5'], both],
    ['fd00::1', ['10.1.0.5', 'fd01::5'], both],
    ['fd00::1', ['fd01::5'], both],
  ] as const) {
    const hosts = `::1\tlocalhost\n${pod.map((address) => `${address}\toperator-x\n`).join('')}`;
    const network = detectNetwork(
      { KUBERNETES_SERVICE_HOST: service, HOSTNAME: 'operator-x' },
      { hosts, resolvConf: '' },
    );
    const backup = { destination: { volume: { claimName: 'backups' } } };
    const objects = JSON.stringify(desiredObjects(inputExample({ backup }, { network })));
    assert.deepEqual(objects.match(/(?<=--listen-host=)[^"]+/g), expected);
  }
});

test('variables override the detection, and are validated', () => {
  const env = { PAXOSKV_CLUSTER_DOMAIN: 'corp', PAXOSKV_IP_FAMILY: 'IPv6' };
  assert.deepEqual(detectNetwork(env, NO_FILES), { domain: 'corp', listenHost: '::' });
  for (const name of Object.keys(env))
    assert.throws(() => detectNetwork({ [name]: 'a b' }, NO_FILES), new RegExp(`${name} must be .*"a b"`));
});
