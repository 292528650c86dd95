/** Parses the responses of `/v1/replication`. */
import { readOwnership, readSplit, readSplitTarget } from './ownership-responses.ts';
import {
  CLUSTER_ROLES,
  type FollowingStatus,
  type Handover,
  PROBLEM_CAUSES,
  type ReplicationProblem,
  type ReplicationStatus,
  type StepOutcome,
} from './replication.ts';
import { ResponseFields } from './response-fields.ts';

export const CLUSTER_ID = /^[0-9a-f]{32}$/;
const PHASES: readonly Handover['phase'][] = ['open', 'given', 'completed', 'aborted', 'reclaimed'];

/** @throws {MalformedResponse} */
export function parseReplicationStatus(response: unknown): ReplicationStatus {
  return readReplicationStatus(new ResponseFields(response));
}

/** @throws {MalformedResponse} */
export function parseStepOutcome(response: unknown): StepOutcome {
  const fields = new ResponseFields(response);
  return {
    refusal: fields.textOrNull('refusal') ?? null,
    status: readReplicationStatus(fields.object('status')),
  };
}

/** Reads a status that is part of another response. */
export function readReplicationStatus(fields: ResponseFields): ReplicationStatus {
  const term = fields.object('term');
  return {
    cluster: fields.text('cluster', CLUSTER_ID),
    role: fields.oneOf('role', CLUSTER_ROLES),
    lineage: fields.text('lineage', CLUSTER_ID),
    term: { promotions: term.number('promotions'), handover: term.number('handover') },
    version: fields.number('version'),
    timeMs: fields.number('timeMs'),
    peerEndpoints: fields.texts('peerEndpoints'),
    following: fields.objectOrNull('following', readFollowing),
    problem: fields.objectOrNull('problem', readProblem),
    handover: fields.objectOrNull('handover', readHandover),
    ownership: fields.objectOrNull('ownership', readOwnership),
    target: fields.objectOrNull('target', readSplitTarget),
    ...(fields.has('standbys') && { standbys: fields.texts('standbys', CLUSTER_ID) }),
    ...(fields.has('awaitedStandbys') && { awaitedStandbys: fields.texts('awaitedStandbys', CLUSTER_ID) }),
    ...(fields.has('isSuspended') && fields.boolean('isSuspended') && { isSuspended: true }),
    declined: fields.number('declined'),
    ...(fields.has('hasTtls') && { hasTtls: fields.boolean('hasTtls') }),
    ...(fields.has('handoverAgeMs') && { handoverAgeMs: fields.number('handoverAgeMs') }),
    taken: fields.objectOrNull('taken', (taken) => ({
      number: taken.number('number'),
      receipt: taken.text('receipt'),
    })),
    promotion: fields.objectOrNull('promotion', (promotion) => ({
      atMs: promotion.number('atMs'),
      completeThroughMs: promotion.number('completeThroughMs'),
    })),
  };
}

function readFollowing(fields: ResponseFields): FollowingStatus {
  return {
    primary: fields.text('primary', CLUSTER_ID),
    slot: fields.number('slot'),
    checksum: fields.numberOrNull('checksum') ?? null,
    digest: fields.text('digest'),
    verifiedSlot: fields.number('verifiedSlot'),
    primarySlot: fields.number('primarySlot'),
    completeThroughMs: fields.number('completeThroughMs'),
    lagMs: fields.number('lagMs'),
  };
}

function readProblem(fields: ResponseFields): ReplicationProblem {
  return { cause: fields.oneOf('cause', PROBLEM_CAUSES), detail: fields.text('detail') };
}

function readHandover(fields: ResponseFields): Handover {
  return {
    number: fields.number('number'),
    from: fields.text('from', CLUSTER_ID),
    to: fields.has('split') && fields.text('to') === '' ? '' : fields.text('to', CLUSTER_ID),
    phase: fields.oneOf('phase', PHASES),
    split: fields.objectOrNull('split', readSplit),
    openedAtMs: fields.number('openedAtMs'),
    reason: fields.textOrNull('reason') ?? null,
  };
}
