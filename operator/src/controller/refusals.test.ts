import assert from 'node:assert/strict';
import { test } from 'node:test';
import { faultText } from '../resource/schema/parse.ts';
import type { Observed, RecordedStatus } from '../plan/observed.ts';
import { Refused, withBudget, withRefusals } from './refusals.ts';

const CONDITION = { status: 'False', reason: 'AsAskedFor', message: '', observedGeneration: 1, sinceMs: 0 };
const STATUS = { conditions: [{ ...CONDITION, type: 'Progressing' }] } as unknown as RecordedStatus;
const OBSERVED = { status: { conditions: [] }, nowMs: 0 } as unknown as Observed;

test('a long message is cut between characters', () => {
  for (const beginning of ['', '-']) {
    const message = beginning + '🔒'.repeat(1_000);
    const refusal = { kind: 'Secret', name: 'a', message };
    const pod = { name: 'demo-0', uid: 'u' };
    const refused = new Refused({ kind: 'deletePod', pod, why: 'Outdated', evicts: true }, message);
    const texts = [withRefusals(STATUS, [refusal], OBSERVED), withBudget(STATUS, refused)].map(
      ({ conditions }) => conditions[0]?.message ?? '',
    );
    for (const text of [...texts, faultText({ path: 'spec', value: message, must: 'must be short' })]) {
      assert.ok(text.includes('🔒'));
      assert.ok(text.isWellFormed());
    }
  }
});

test('a degraded shard does not hide a refusal', () => {
  const degraded = { ...CONDITION, type: 'Degraded', status: 'True', reason: 'ShardDegraded' } as const;
  const refusal = { kind: 'Secret', name: 'a', message: 'over quota' };
  const { conditions } = withRefusals({ ...STATUS, conditions: [degraded] }, [refusal], OBSERVED);
  assert.equal(conditions[0]?.reason, 'ApplyRefused');
});
