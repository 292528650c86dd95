/** Helm keeps each release, with its whole chart and all rendered objects, in one Secret. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FULL_SPEC } from '../../operator/src/desired/testing/input-example.ts';
import { makeNamespace, mustKubectl, removeNamespace, untilEstablished } from '../testing/api-server.ts';
import { helm } from '../testing/helm.ts';
import {
  ALL_FEATURES,
  DEFINITION,
  itemsOf,
  mustHelm,
  removeDefinition,
  serveOptionalKinds,
} from './testing/installation.ts';
import { assertHeadroom, sizesOf } from './testing/limits.ts';

serveOptionalKinds();

test('Helm installs both charts, and their releases leave room in their Secrets', async (t) => {
  await removeDefinition();
  const namespace = await makeNamespace();
  t.after(async () => {
    mustHelm(namespace, ['uninstall', '--ignore-not-found', 'cluster', 'operator']);
    await removeNamespace(namespace);
  });
  mustHelm(namespace, ['install', 'operator', 'charts/paxoskv-operator'], ALL_FEATURES);
  await untilEstablished(DEFINITION);
  mustHelm(namespace, ['install', 'cluster', 'charts/paxoskv-cluster'], { ...FULL_SPEC, paused: true });

  const get = (...args: readonly string[]) => mustKubectl(['get', '--namespace', namespace, ...args]);
  assert.equal(await get(`${DEFINITION}/cluster`, '--output=jsonpath={.spec.replicas}'), '5');
  const releases = itemsOf(
    await get('secrets', '--selector=owner=helm', '--output=json', '--show-managed-fields'),
  );
  assert.equal(releases.length, 2);
  t.diagnostic(assertHeadroom(releases.flatMap(sizesOf)));

  const memory = () => get(`${DEFINITION}/plain`, '--output=jsonpath={.spec.resources.*.memory}');
  await t.test('an upgrade keeps the memory that was set by hand', async (each) => {
    each.after(() => void mustHelm(namespace, ['uninstall', '--ignore-not-found', 'plain']));
    mustHelm(namespace, ['install', 'plain', 'charts/paxoskv-cluster'], { paused: true });
    assert.equal(await memory(), '1Gi');
    const patch = { spec: { resources: { requests: { memory: '4Gi' }, limits: { memory: '4Gi' } } } };
    await mustKubectl([
      'patch',
      '--namespace',
      namespace,
      `${DEFINITION}/plain`,
      '--type=merge',
      `--patch=${JSON.stringify(patch)}`,
    ]);
    mustHelm(namespace, ['upgrade', 'plain', 'charts/paxoskv-cluster'], { paused: true });
    assert.equal(await memory(), '4Gi 4Gi');
  });

  const upgrade = (release: string, values: object, ...options: string[]): void => {
    const args = ['upgrade', '--install', release, 'charts/paxoskv-cluster', ...options];
    mustHelm(namespace, args, { paused: true, ...values });
  };

  const replicas = () => get(`${DEFINITION}/scaled`, '--output=jsonpath={.spec.replicas}');
  await t.test('an upgrade keeps the result of kubectl scale, until the values name a number', async () => {
    upgrade('scaled', {});
    assert.equal(await replicas(), '3');
    await mustKubectl(['scale', '--namespace', namespace, `${DEFINITION}/scaled`, '--replicas=5']);
    for (const options of [[], ['--reuse-values']]) {
      upgrade('scaled', { labels: { team: 'a' } }, ...options);
      assert.equal(await replicas(), '5');
    }
    const hasConflicts = helm(['upgrade', '--help']).stdout.includes('--force-conflicts');
    upgrade('scaled', { replicas: 7 }, ...(hasConflicts ? ['--force-conflicts'] : []));
    assert.equal(await replicas(), '7');
    upgrade('scaled', { replicas: 3 });
    assert.equal(await replicas(), '3');
  });

  const classAfter = async (release: string, global: object): Promise<string> => {
    upgrade(release, { global });
    return await get(`${DEFINITION}/${release}`, '--output=jsonpath={.spec.storage.storageClassName}');
  };
  await t.test('a global StorageClass applies only to a new cluster', async () => {
    assert.equal(await classAfter('classless', {}), '');
    assert.equal(await classAfter('classless', { storageClass: 'fast' }), '');
    assert.equal(await classAfter('classed', { storageClass: 'fast' }), 'fast');
    assert.equal(await classAfter('classed', { storageClass: 'slow' }), 'fast');
  });
});
