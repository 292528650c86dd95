import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PAIRED_SPEC } from '../../resource/testing/standby-specs.ts';
import { managedCertificateHosts } from '../certificate.ts';
import { desiredObjects, surplusObjects } from '../desired-objects.ts';
import { networkPolicy } from '../network-policy.ts';
import { podTemplate } from '../pod-template.ts';
import { inputExample, specOf } from '../testing/input-example.ts';
import { accessService } from './access.ts';

const { tls, standby } = PAIRED_SPEC;

test('only access changes the pods of the replicas', () => {
  assert.deepEqual(
    podTemplate(inputExample({ tls, standby: { source: standby.source } })),
    podTemplate(inputExample({ tls })),
  );
  assert.match(
    JSON.stringify(podTemplate(inputExample(PAIRED_SPEC))),
    /--standby-secret-file=.*"demo-replication"/,
  );
});

test('the Redis port is offered only on request, and only to the listed sources', () => {
  for (const [gateways, expected] of [
    [false, [9379]],
    [true, [9379, 6379]],
  ] as const) {
    const input = inputExample({ tls, standby: { access: { ...standby.access, gateways } } });
    const rules = networkPolicy(input)?.spec?.ingress?.filter((rule) =>
      JSON.stringify(rule).includes('10.1.0.0/16'),
    );
    assert.deepEqual(
      rules?.flatMap(({ ports = [] }) => ports.map(({ port }) => port)),
      expected,
    );
    assert.deepEqual(
      accessService(input)?.spec?.ports?.map(({ port }) => port),
      expected,
    );
  }
});

test('the certificate has the names of the Service', () => {
  const hosts = managedCertificateHosts(inputExample(PAIRED_SPEC), 'cluster.local');
  for (const host of ['demo-replication.shop.svc', 'west.example.com']) assert.ok(hosts.includes(host), host);
});

test("gateways know the other cluster, but their nodes cannot read that cluster's secret", () => {
  const daemonSet = desiredObjects(inputExample(PAIRED_SPEC)).find(({ kind }) => kind === 'DaemonSet');
  const { containers, volumes } = specOf(daemonSet).template.spec;
  assert.match(
    containers[0].args.join(' '),
    /--standby-endpoints=east.example.com:6379 .*--standby-ca-file=/,
  );
  assert.doesNotMatch(JSON.stringify(volumes), /east/);
});

test('the objects are removed with the field, except for a Secret that the spec names', () => {
  for (const [spec, expected] of [
    [PAIRED_SPEC, []],
    [{ tls }, ['Deployment', 'Service', 'Secret']],
    [{ tls, standby: { access: { secretName: 'demo-replication' } } }, ['Deployment']],
  ] as const) {
    const surplus = surplusObjects(inputExample(spec)).filter(({ name }) => name.startsWith('demo-replicat'));
    assert.deepEqual(
      surplus.map(({ kind }) => kind),
      expected,
    );
  }
});
