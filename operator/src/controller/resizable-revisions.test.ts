import assert from 'node:assert/strict';
import { test } from 'node:test';
import { podTemplate } from '../desired/pod-template.ts';
import { inputExample } from '../desired/testing/input-example.ts';
import { isRaisedOnly, type PodTemplate } from './resizable-revisions.ts';

const template = (limits: object, more: object = {}): PodTemplate =>
  podTemplate(inputExample({ resources: { limits }, ...more })) as PodTemplate;

test('a pod needs no restart if only its resources change, with a higher memory limit', () => {
  const before = template({ memory: '1Gi', cpu: '1' });
  assert.ok(isRaisedOnly(before, template({ memory: '2Gi', cpu: '2' })));
  for (const after of [
    template({ memory: '512Mi', cpu: '2' }),
    template({ memory: '2Gi' }),
    template({}, { resources: { requests: { cpu: '500m' }, limits: { memory: '2Gi', cpu: '1' } } }),
    template({ memory: '2Gi', cpu: '1' }, { image: 'other:1' }),
    template({ memory: '2Gi', cpu: '1' }, { pod: { annotations: { restarted: 'now' } } }),
  ])
    assert.ok(!isRaisedOnly(before, after));
});
