/** The effects of the steps whose conditions (`steps.ts`) hold. */
import { type Handover, isInProgress } from '../../lib/admin-api/replication.ts';
import { rulesOf } from '../kv/rules/selection.ts';
import { completeThroughMsOf } from './lag.ts';
import { digestProblem } from './problems.ts';
import { decodeReceipt, encodeReceipt, type Receipt } from './receipt.ts';
import type { ReplicationState } from './state.ts';
import type { LoggedStep } from './step-command.ts';
import type { StepOf, UnshardedStep } from './steps.ts';

/** These steps let a log change the store again. They take effect at the end of their batch. */
export type ResumingStep = StepOf<'take' | 'drop' | 'reclaim' | 'promote'>;

export function isResuming(step: LoggedStep): step is ResumingStep {
  return step.step === 'take' || step.step === 'drop' || step.step === 'reclaim' || step.step === 'promote';
}

/** The end of the batch of a resuming step, after the store has been prepared for its next primary. */
export interface BatchEnd extends Omit<Receipt, 'cluster' | 'number'> {
  /** The log time at which the store last changed before this batch. */
  readonly frozenAtMs: number;
  /** False if an offline tool has skipped a command, so that the digests are expected to differ. */
  readonly isExact: boolean;
}

export function afterStep(
  state: ReplicationState,
  step: Exclude<UnshardedStep, ResumingStep>,
  stampMs: number,
): ReplicationState {
  switch (step.step) {
    case 'open': {
      const { number, cluster: from, to, endpoints } = step;
      const handover: Handover = {
        number,
        from,
        to,
        phase: 'open',
        openedAtMs: stampMs,
        reason: null,
        split: null,
      };
      return currentUntil({ ...state, handover, peerEndpoints: endpoints }, stampMs, step.clockMs);
    }
    case 'abort':
      return inPhase(state, 'aborted', step.reason);
    case 'give':
      return currentUntil({ ...inPhase(state, 'given'), role: 'giving' }, stampMs, step.clockMs);
    case 'decline':
      return { ...state, declined: Math.max(state.declined, step.number) };
    case 'fence':
      return currentUntil(
        { ...overtaken(state), role: 'fenced', fencedBy: step.promotions, problem: null },
        stampMs,
        step.completeThroughMs && Math.min(step.completeThroughMs, gaveAtMs(state)),
      );
    case 'report':
      return { ...state, problem: step.problem };
  }
}

export function afterResuming(state: ReplicationState, step: ResumingStep, end: BatchEnd): ReplicationState {
  switch (step.step) {
    case 'take': {
      const { cluster, number } = step;
      const taken = { number, receipt: encodeReceipt({ ...end, cluster, number }) };
      const roster = rulesOf(end.version).recordsStandbys && {
        standbys: [(state.handover as Handover).from],
      };
      return { ...serving(completed(state, number)), taken, ...roster };
    }
    case 'drop':
      return followingFrom(
        completed(withoutRoster(state), step.number),
        decodeReceipt(step.receipt) as Receipt,
        end,
      );
    case 'reclaim':
      return serving(inPhase(state, 'reclaimed', step.reason));
    case 'promote': {
      const promotions = Math.max(state.term.promotions, state.fencedBy) + 1;
      const copy = state.following ?? { completeThroughMs: end.frozenAtMs };
      const completeThroughMs = completeThroughMsOf(state, copy);
      const promotion = { atMs: end.position.stampMs, completeThroughMs };
      return { ...serving(overtaken(withoutRoster(state))), term: { ...state.term, promotions }, promotion };
    }
  }
}

export function inPhase(
  state: ReplicationState,
  phase: Handover['phase'],
  reason: string | null = null,
): ReplicationState {
  return { ...state, handover: { ...(state.handover as Handover), phase, reason } };
}

/**
 * Records a time before which no other cluster has acknowledged a write. The log time would not do: it may be
 * ahead, and a fenced cluster was overtaken before it learned of that. Steps have no such time at version 5.
 */
function currentUntil(
  state: ReplicationState,
  logTimeMs: number,
  clockMs: number | undefined,
): ReplicationState {
  return clockMs === undefined ? state : { ...state, currentAt: { logTimeMs, clockMs } };
}

function gaveAtMs({ role, currentAt }: ReplicationState): number {
  return role === 'giving' ? (currentAt?.clockMs ?? Infinity) : Infinity;
}

function completed(state: ReplicationState, number: number): ReplicationState {
  return { ...inPhase(state, 'completed'), term: { ...state.term, handover: number } };
}

function withoutRoster({ standbys: _standbys, ...state }: ReplicationState): ReplicationState {
  return state;
}

function overtaken(state: ReplicationState): ReplicationState {
  return isInProgress(state.handover) ? inPhase(state, 'aborted', 'a cluster was promoted by force') : state;
}

export function serving(state: ReplicationState): ReplicationState {
  return { ...state, role: 'primary', following: null, problem: null };
}

function followingFrom(
  state: ReplicationState,
  receipt: Receipt,
  { digest, isExact, frozenAtMs, version: ownVersion }: BatchEnd,
): ReplicationState {
  const { cluster, position, version, checksum } = receipt;
  const differs = isExact && digest !== receipt.digest;
  const currentAt = { logTimeMs: frozenAtMs, clockMs: Math.min(frozenAtMs, gaveAtMs(state)) };
  return {
    ...state,
    ...(rulesOf(ownVersion).recordsStandbyTimes && { currentAt }),
    role: 'standby',
    problem: differs ? digestProblem(position.applied, digest, receipt.digest) : null,
    following: {
      primary: cluster,
      position,
      role: 'primary',
      version,
      peerEndpoints: [],
      checksum,
      digest,
      verifiedSlot: differs ? 0 : position.applied,
      primarySlot: position.applied,
      completeThroughMs: position.stampMs,
    },
  };
}
