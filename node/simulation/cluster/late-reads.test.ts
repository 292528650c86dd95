/** Reads that wait at a replica while its cluster gives the store to a standby. Random runs rarely have one. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { request } from '../../src/replica/eviction/testing/cache.ts';
import { NotPrimary } from '../../src/replica/replica-api.ts';
import { LoneReplica } from '../gateway/testing/lone-replica.ts';

const HANDOVER = { number: 1, to: '2'.padStart(32, '0') };

test('a read that is admitted before give and runs after it is refused', (t) => {
  const lone = new LoneReplica();
  const { clients } = lone.replica;
  const outcomes: unknown[] = [];
  assert.equal(lone.connect().send('SET k old'), '+OK');
  lone.log({ step: 'open', ...HANDOVER, endpoints: [] });
  const lag = t.mock.method(clients, 'runReads', () => undefined);
  clients.read(request('GET').code, ['k'], { settle: (_token, outcome) => void outcomes.push(outcome) }, 1);
  lone.log({ step: 'give', ...HANDOVER });
  lag.mock.restore();
  lone.pass(500);
  assert.deepEqual(outcomes, [new NotPrimary('giving')]);
});
