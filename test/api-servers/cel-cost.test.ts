/**
 * The API server estimates the cost of CEL rules differently in each version, and reveals an estimate only
 * when it exceeds a budget. This test therefore submits a CRD that holds a map of many PaxosClusters, which
 * multiplies each cost by the size of the map, and reads the factors from the rejection.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { tryToCreate } from '../testing/api-server.ts';
import { manifestsIn } from './testing/installation.ts';
import { assertHeadroom } from './testing/limits.ts';

/** The API server reports factors from 1 to 100, so this reveals costs from 2 % to 200 % of a budget. */
const COPIES = 50;
const EXCESS =
  /openAPIV3Schema(\S*): Forbidden: [^:\n]*? exceeds budget by factor of (?:more than )?([\d.]+)x/g;

function multipliedDefinition(): object {
  const [definition] = manifestsIn('manifests/crd.yaml');
  assert.ok(definition);
  const { versions } = definition['spec'] as { versions: [{ schema: { openAPIV3Schema: object } }] };
  const resource = { ...versions[0].schema.openAPIV3Schema, 'x-kubernetes-embedded-resource': true };
  const copies = { type: 'object', maxProperties: COPIES, additionalProperties: resource };
  const schema = { openAPIV3Schema: { type: 'object', properties: { copies } } };
  return {
    ...definition,
    metadata: { name: 'costs.paxoskv.dev' },
    spec: {
      group: 'paxoskv.dev',
      scope: 'Namespaced',
      names: { kind: 'Cost', plural: 'costs' },
      versions: [{ name: 'v1', served: true, storage: true, schema }],
    },
  };
}

test('each CEL rule, and all of them together, leave room in their budgets', async (t) => {
  const { stderr } = await tryToCreate(multipliedDefinition());
  assert.doesNotMatch(stderr, /compilation failed/);
  const costs = Array.from(stderr.matchAll(EXCESS), ([, at = '', factor]) => ({
    what: at.replace(/^.*?additionalProperties/, '').replaceAll(/properties\[(\w+)\]/g, '$1') || 'all rules',
    share: Number(factor) / COPIES,
  }));
  const total = costs.filter(({ what }) => what === 'all rules');
  assert.equal(total.length, 1, `The API server did not report the total cost: ${stderr}`);
  t.diagnostic(assertHeadroom(total));
  t.diagnostic(assertHeadroom(costs.filter((cost) => !total.includes(cost))));
});
