import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mayRunOn } from './node-selection.ts';

const NODE = { name: 'a', labels: { disks: '4' }, taints: [] };

test('mayRunOn() follows the node selector and the required node affinity', () => {
  assert.equal(mayRunOn({ nodeSelector: { disks: '4' } }, NODE), true);
  assert.equal(mayRunOn({ nodeSelector: { disks: '5' } }, NODE), false);
  const met = [
    'disks In 3 4',
    'disks NotIn 3',
    'gpu NotIn 1',
    'disks Exists',
    'gpu DoesNotExist',
    'disks Lt 10',
  ];
  for (const text of [
    ...met,
    'disks In 3',
    'disks NotIn 4',
    'gpu Exists',
    'disks DoesNotExist',
    'disks Gt 4',
  ]) {
    const [key = '', operator = '', ...values] = text.split(' ');
    const nodeSelectorTerms = [{}, { matchExpressions: [{ key, operator, values }] }];
    const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } };
    assert.equal(mayRunOn({ affinity: { nodeAffinity } }, NODE), met.includes(text), text);
  }
});

test('mayRunOn() needs a toleration for each taint', () => {
  const taint = { key: 'team', value: 'shop', effect: 'NoSchedule' };
  const allows = (...tolerations: object[]): boolean =>
    mayRunOn({ tolerations }, { ...NODE, taints: [taint] });
  assert.ok(allows(taint) && allows({ operator: 'Exists' }));
  assert.ok(!allows() && !allows({ ...taint, value: 'other' }, { ...taint, effect: 'NoExecute' }));
});
