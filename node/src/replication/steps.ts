/**
 * The conditions of the steps that change the replication state. A step may arrive late, repeatedly or never,
 * and has no effect unless its condition holds (invariant OnePrimary). `transitions.ts` has the effects.
 *
 *     primary:  open ──► give ──────────────────► drop        or: open ──► abort
 *     standby:             └──► follow ──► take ───┘          or: give ──► decline ──► reclaim
 *
 * A standby evaluates the steps of its primary too. So the condition of a step that changes the role of a
 * primary or the shared state may use only what `stateOfPrimary` provides.
 */
import {
  type Handover,
  isInProgress,
  isSameTerm,
  type ReplicationProblem,
  type ShardStep,
  type Term,
} from '../../lib/admin-api/replication.ts';
import { rulesOf } from '../kv/rules/selection.ts';
import { VERSION_OLDEST } from '../paxos/cluster-version.ts';
import { isPermanent } from './problems.ts';
import { decodeReceipt } from './receipt.ts';
import { hasRevisionsAfter } from './revisions.ts';
import type { ReplicationState } from './state.ts';
import type { LoggedStep } from './step-command.ts';

export type StepOf<Name extends LoggedStep['step']> = Extract<LoggedStep, { readonly step: Name }>;

/** The steps of a cluster without shards. `sharding/shard-steps.ts` has the conditions for shards. */
export type UnshardedStep = Exclude<LoggedStep, ShardStep>;

export interface StepInputs {
  /** The cluster version of the cluster that logs the step. */
  readonly version: number;
  readonly revision: number;
}

/** Returns why the step has no effect, or undefined if its condition holds. */
export function refuseStep(
  state: ReplicationState,
  step: UnshardedStep,
  inputs: StepInputs,
): string | undefined {
  switch (step.step) {
    case 'open':
      return refuseRole(state, 'primary') ?? refuseNextHandover(state, step.number) ?? refuseOpen(step);
    case 'abort':
      return refuseRole(state, 'primary') ?? refuseHandover(state, 'open', step.number);
    case 'give':
      return refuseRole(state, 'primary') ?? refuseHandover(state, 'open', step.number, step.to);
    case 'take':
      return refuseRole(state, 'standby') ?? refuseTake(state, step, inputs);
    case 'decline':
      return refuseRole(state, 'standby') ?? refuseDecline(state, step);
    case 'drop':
      return refuseUnlessGiven(state, step) ?? refuseReceipt(step, inputs);
    case 'reclaim':
      return refuseUnlessGiven(state, step);
    case 'promote':
      return refusePromote(state, step, inputs);
    case 'fence':
      return refuseRole(state, 'primary', 'giving') ?? refuseFence(state, step);
    case 'report':
      return refuseTerm(state, step.term) ?? refuseIfStopped(state) ?? refuseProblem(state, step.problem);
  }
}

export function refuseRole(
  { role }: ReplicationState,
  ...allowed: ReplicationState['role'][]
): string | undefined {
  return allowed.includes(role)
    ? undefined
    : `the role of this cluster is ${role}, not ${allowed.join(' or ')}`;
}

export function refuseIfStopped({ problem }: ReplicationState): string | undefined {
  return isPermanent(problem) ? problem?.detail : undefined;
}

export function refuseHandover(
  { handover }: ReplicationState,
  phase: Handover['phase'],
  number: number,
  to: string | undefined = handover?.to,
): string | undefined {
  if (handover?.number !== number)
    return `the newest handover has the number ${handover?.number ?? 0}, not ${number}`;
  if (handover.phase !== phase) return `handover ${number} is ${handover.phase}, not ${phase}`;
  if (handover.to !== to) return `handover ${number} goes to cluster ${handover.to}, not to ${to}`;
  return undefined;
}

export function refuseNextHandover(state: ReplicationState, number: number): string | undefined {
  const last = state.handover?.number ?? 0;
  if (isInProgress(state.handover)) return `handover ${last} is still in progress`;
  if (number !== last + 1) return `the next handover has the number ${last + 1}, not ${number}`;
  return undefined;
}

function refuseOpen({ cluster, to }: StepOf<'open'>): string | undefined {
  return to === cluster ? 'a cluster cannot hand its data over to itself' : undefined;
}

function refuseTake(
  state: ReplicationState,
  { cluster, number }: StepOf<'take'>,
  { version }: StepInputs,
): string | undefined {
  const { following, declined } = state;
  const refusal = refuseHandover(state, 'given', number, cluster) ?? refuseIfStopped(state);
  if (refusal !== undefined || following === null) return refusal;
  if (number <= declined) return `this cluster has declined handover ${number}`;
  if (following.verifiedSlot !== following.position.applied)
    return `the rolling digest at the primary's slot ${following.position.applied} has not been verified yet`;
  // The former primary could not follow a newer version.
  if (following.version !== version)
    return `the primary uses cluster version ${following.version}, but this cluster uses ${version}`;
  return undefined;
}

function refuseDecline({ taken }: ReplicationState, { number }: StepOf<'decline'>): string | undefined {
  return taken !== null && number <= taken.number
    ? `this cluster has taken handover ${taken.number}`
    : undefined;
}

function refuseUnlessGiven(state: ReplicationState, step: StepOf<'drop' | 'reclaim'>): string | undefined {
  return refuseRole(state, 'giving') ?? refuseHandover(state, 'given', step.number, step.to);
}

function refuseReceipt({ number, to, receipt }: StepOf<'drop'>, { version }: StepInputs): string | undefined {
  const decoded = decodeReceipt(receipt);
  const isValid =
    decoded?.cluster === to &&
    decoded.number === number &&
    decoded.version >= VERSION_OLDEST &&
    decoded.version <= version &&
    rulesOf(decoded.version).issuesReceipts;
  return isValid ? undefined : `the receipt is not that of cluster ${to} for handover ${number}`;
}

function refusePromote(
  state: ReplicationState,
  { term }: StepOf<'promote'>,
  { revision }: StepInputs,
): string | undefined {
  if (state.role === 'primary') return 'this cluster is already a primary';
  if (!hasRevisionsAfter(revision)) return `the revision ${revision} is too high to be raised`;
  return refuseTerm(state, term);
}

function refuseFence({ lineage, term }: ReplicationState, step: StepOf<'fence'>): string | undefined {
  if (step.lineage !== lineage)
    return `the data of this cluster has the lineage ${lineage}, not ${step.lineage}`;
  if (step.promotions <= term.promotions)
    return `the term of this cluster already includes promotion ${step.promotions}`;
  return undefined;
}

function refuseProblem(state: ReplicationState, problem: ReplicationProblem | null): string | undefined {
  return isPermanent(problem) ? refuseRole(state, 'standby') : undefined;
}

function refuseTerm({ term }: ReplicationState, named: Term): string | undefined {
  return isSameTerm(term, named) ? undefined : 'the primary has changed since this step was requested';
}
