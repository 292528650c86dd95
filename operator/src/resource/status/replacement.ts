/**
 * The intent to replace a member. The operator records it before it acts, so that it can resume after a
 * crash.
 */
import { choice, integer, list, record, required, text, time, type ValueOf } from '../schema/description.ts';

/** The reason of the conditions while a replacement is due, but the operator lacks the permissions for it. */
export const REPLACEMENT_FORBIDDEN = 'ReplacementForbidden';

export const REPLACEMENT_STATUS = record('The current or most recent replacement of a member.', {
  phase: required(choice('The state of the replacement.', ['Running', 'Completed', 'Canceled'])),
  cause: required(choice('Why the member is replaced.', ['Unreachable', 'Requested', 'Spreading'])),
  pod: required(text('The pod of the member.', { charactersMax: 253 })),
  clusterId: required(text('The id of the cluster.', { charactersMax: 32 })),
  replicaId: required(text('The id of the member.', { charactersMax: 12 })),
  claimUid: required(text('The UID of the claim that the operator deletes.', { charactersMax: 64 })),
  volume: required(
    text('The old PersistentVolume, which is retained until the successor votes.', { charactersMax: 253 }),
  ),
  startedAt: required(time('When the replacement started.')),
});

export type ReplacementStatus = ValueOf<typeof REPLACEMENT_STATUS>;

export const SPREAD_SCOPES = ['node', 'zone'] as const;
const COUNT = { min: 0, max: 2 ** 31 - 1 };

export const SPREAD_ATTEMPTS = list(
  'The moves that have not improved the spread so far. The operator does not repeat them.',
  record('A move, and the spread before it.', {
    scope: required(choice('What held a quorum.', SPREAD_SCOPES)),
    replicaId: required(text('The id of the replaced member.', { charactersMax: 12 })),
    inside: required(integer('The number of voters on that node or in that zone.', COUNT)),
    outside: required(integer('The number of other voters.', COUNT)),
  }),
  { itemsMax: SPREAD_SCOPES.length },
);

export type SpreadAttempt = ValueOf<typeof SPREAD_ATTEMPTS>[number];
