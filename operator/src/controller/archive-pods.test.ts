import assert from 'node:assert/strict';
import { test } from 'node:test';
import { archivePodSelector } from '../desired/labels.ts';
import { troubleOf } from './archive-pods.ts';

function troubleAfter(seconds: number, container: object, conditions: object[] = []): string | undefined {
  const labels = archivePodSelector('demo', 'restore');
  const metadata = {
    name: 'p',
    uid: 'u',
    resourceVersion: '1',
    labels,
    creationTimestamp: '1970-01-01T00:00:00Z',
  };
  const status = { conditions, containerStatuses: [{ name: 'sidecar' }, { name: 'restore', ...container }] };
  return troubleOf({ apiVersion: 'v1', kind: 'Pod', metadata, status }, seconds * 1_000);
}

test('the last failure of a container stands while it is retried, until it succeeds', () => {
  const lastState = { terminated: { exitCode: 4, message: 'access denied' } };
  assert.equal(troubleAfter(1, { lastState, state: { waiting: { message: 'back-off' } } }), 'access denied');
  assert.equal(troubleAfter(1, { lastState, state: { running: {} } }), 'access denied');
  assert.equal(troubleAfter(999, { lastState, state: { terminated: { exitCode: 0 } } }), undefined);
  assert.match(
    troubleAfter(1, { state: { terminated: { exitCode: 137, reason: 'OOMKilled' } } }) ?? '',
    /memory/,
  );
});

test('a pod has 20 seconds to find a node, two minutes to start, and any time to run', () => {
  const unscheduled = [{ type: 'PodScheduled', status: 'False', message: 'no such claim' }];
  assert.equal(troubleAfter(19, {}, unscheduled), undefined);
  assert.equal(troubleAfter(20, {}, unscheduled), 'no such claim');
  assert.equal(troubleAfter(119, {}), undefined);
  assert.match(troubleAfter(120, {}) ?? '', /has not started/);
  assert.equal(troubleAfter(9_999, { state: { running: {} } }), undefined);
});
