/**
 * Proposes the space limits: the data quota, and whether the leader's disk is full. The leader puts them in a
 * bundle of its own at the front of a batch, so every later command is checked against them, whichever
 * replica sent it.
 */
import { encodeGrowth, type GrowthBounds } from '../../kv/state/space-limits.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { keyOfOnce } from '../../kv/wrappers/session-command.ts';
import type { QueuedCommand } from '../../kv/wrappers/multi-exec.ts';
import type { ErrorReply } from '../../../lib/redis/reply.ts';
import type { Store } from '../../kv/store.ts';
import type { Slot } from '../../paxos/ballot.ts';
import { Failure } from '../replica-api.ts';
import type { Applier } from '../apply/applier.ts';
import { LEADER_DISK_FULL } from '../space-failures.ts';
import type { LeaderCommandSource, NextBatch } from '../bundles/leader-commands.ts';

export class SpaceLimitProposer implements LeaderCommandSource {
  readonly #applier: Applier;
  #diskFull = false;
  readonly #quotaBytes: number | undefined;
  /** The slot in which this leadership last proposed limits. */
  #slot: Slot = 0;

  /** A `quotaBytes` of 0 means no quota. Undefined keeps the quota that the cluster already has. */
  constructor(applier: Applier, quotaBytes: number | undefined) {
    this.#applier = applier;
    this.#quotaBytes = quotaBytes;
  }

  noteDisk(isFull: boolean): void {
    this.#diskFull = isFull;
  }

  begin(): void {
    this.#slot = 0;
  }

  /** True if the limits should change, and no earlier proposal is still in flight. */
  isDue(): boolean {
    const { store, applied } = this.#applier;
    const current = store.state.growth;
    const wanted = this.#wanted();
    const isSame = wanted.quotaBytes === current.quotaBytes && wanted.diskFull === current.diskFull;
    return !isSame && applied >= this.#slot;
  }

  commandsFor({ slot }: NextBatch): QueuedCommand[] {
    if (!this.isDue()) return [];
    this.#slot = slot;
    return [{ code: INTERNAL.growth, args: encodeGrowth(this.#wanted()) }];
  }

  #wanted(): GrowthBounds {
    const quotaBytes = this.#quotaBytes ?? this.#applier.store.state.growth.quotaBytes;
    return { quotaBytes, diskFull: this.#diskFull };
  }
}

/**
 * Refuses a write before it takes space in the log, if applying it would certainly refuse it. A quota can be
 * checked early only if `isSizeCurrent`. That requires a leader that has applied everything, because other
 * replicas may lack an acknowledged delete. It also requires that no pending local write could free space,
 * because a later write must not overtake it. For a request in a session, only the log can tell whether it
 * was already executed.
 */
export function growthRefusal(
  store: Store,
  isSizeCurrent: boolean,
  code: number,
  args: readonly string[],
): ErrorReply | Failure | undefined {
  const { diskFull } = store.state.growth;
  if (!diskFull && !isSizeCurrent) return undefined;
  const refusal = store.admission.refuseGrowth(code, args);
  if (refusal === undefined || code !== INTERNAL.once) return refusal;
  return diskFull && isNewInSession(store, args) ? new Failure('notDone', LEADER_DISK_FULL) : undefined;
}

/**
 * True if this replica has not seen the request. An earlier attempt may still be about to be applied, and
 * only the log can answer a retry. So a refusal covers only this attempt, and the client may retry.
 */
function isNewInSession(store: Store, args: readonly string[]): boolean {
  const { session, sequence } = keyOfOnce(args);
  const current = store.state.sessions.peek(session);
  return current !== undefined && current.sequence < sequence;
}
