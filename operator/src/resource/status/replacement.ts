/**
 * The intent to replace a member. The operator records it before it acts, so that it can resume after a
 * crash.
 */
import { choice, record, required, text, time, type ValueOf } from '../schema/description.ts';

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
