/** The example of the README is valid. `test/e2e/readme.test.ts` runs its commands. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { load } from 'js-yaml';
import { parsePaxosCluster } from '../../operator/src/resource/paxos-cluster.ts';

test('the operator accepts the PaxosCluster of the README, and knows all its fields', () => {
  const readme = readFileSync(new URL('../../README.md', import.meta.url), 'utf8');
  const { metadata, spec } = load(/^```yaml\n(.*?)^```/ms.exec(readme)?.[1] ?? '') as {
    metadata: object;
    spec: object;
  };
  const stored = { ...metadata, namespace: 'default', uid: 'a', generation: 1, resourceVersion: '1' };
  assert.partialDeepStrictEqual(parsePaxosCluster({ metadata: stored, spec }), {
    kind: 'parsed',
    cluster: { spec },
  });
});
