/** Helm keeps each release, with its whole chart and all rendered objects, in one Secret. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FULL_SPEC } from '../../operator/src/desired/testing/input-example.ts';
import { makeNamespace, mustKubectl, removeNamespace, untilEstablished } from '../testing/api-server.ts';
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
});
