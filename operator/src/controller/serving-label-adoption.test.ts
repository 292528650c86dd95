import assert from 'node:assert/strict';
import { test } from 'node:test';
import { podExample } from '../../testing/observed-example.ts';
import type { LooseObject } from './cluster-objects.ts';
import { effectiveRevision, servingLabelUse } from './serving-label-adoption.ts';

function setOf(updateRevision: string, image: string, labels = {}, annotations = {}): LooseObject {
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'demo', uid: 'set', resourceVersion: '1', generation: 2, annotations },
    spec: { template: { metadata: { labels }, spec: { containers: [{ image }] } } },
    status: { observedGeneration: 2, updateRevision },
  };
}

const earlier = setOf('before', 'a');
const recorded = { 'paxoskv.dev/unlabelled-revision': servingLabelUse(earlier, []).unlabelledRevision };
const labelled = (image: string): LooseObject =>
  setOf('after', image, { 'paxoskv.dev/serving': 'true' }, recorded);

test('the Services select the serving label only after the template and all pods have it', () => {
  const pods = [podExample(0), podExample(1, { labelledServing: false })];
  const unlabelled = podExample(2, { labelledServing: undefined });
  assert.partialDeepStrictEqual(servingLabelUse(earlier, pods), { inTemplate: true, inSelectors: false });
  assert.equal(servingLabelUse(labelled('a'), [...pods, unlabelled]).inSelectors, false);
  assert.equal(servingLabelUse(labelled('a'), pods).inSelectors, true);
});

test('the template gets the serving label only when its revision is known', () => {
  const status = { observedGeneration: 1, updateRevision: 'older' };
  assert.equal(servingLabelUse({ ...earlier, status }, []).inTemplate, false);
});

test('the serving label outdates no pod, and hides no other change', () => {
  assert.equal(effectiveRevision('before', labelled('a')), 'after');
  assert.equal(effectiveRevision('before', labelled('b')), 'before');
  assert.equal(effectiveRevision('older', labelled('a')), 'older');
});
