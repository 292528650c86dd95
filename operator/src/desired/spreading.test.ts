import assert from 'node:assert/strict';
import { test } from 'node:test';
import { podTemplate } from './pod-template.ts';
import { inputExample } from './testing/input-example.ts';

test("the default anti-affinity is added to the user's own", () => {
  const own = { weight: 1, podAffinityTerm: { topologyKey: 'rack' } };
  const affinity = { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [own] } };
  for (const given of [{ scheduling: { affinity } }, { podTemplate: { spec: { affinity } } }]) {
    const { podAntiAffinity } = podTemplate(inputExample(given)).spec.affinity ?? {};
    assert.deepEqual(
      podAntiAffinity?.preferredDuringSchedulingIgnoredDuringExecution?.map(
        ({ podAffinityTerm }) => podAffinityTerm.topologyKey,
      ),
      ['rack', 'topology.kubernetes.io/zone', 'kubernetes.io/hostname'],
    );
  }
});
