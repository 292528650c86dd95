/**
 * Proposes the limits of the data: its quota, and that the leader's disk is full. They travel as a bundle of
 * the leader itself, in front of a batch, so that every command behind them is checked against them, whichever
 * replica sent it.
 */
import { BundleWriter } from '../../codec/command-batch.ts';
import { encodeGrowth, type GrowthBounds } from '../../kv/state/space-limits.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { keyOfOnce } from '../../kv/wrappers/session-command.ts';
import type { ErrorReply } from '../../redis/reply.ts';
import type { Store } from '../../kv/store.ts';
import type { Slot } from '../../paxos/ballot.ts';
import { Failure } from '../replica-api.ts';

/** The process number of the leader's own bundle: no client waits for an answer. */
const NOBODY = 0;

/** A bundle with one command of the leader itself. */
export function leaderBundle(code: number, args: readonly string[]): Uint8Array {
  const writer = new BundleWriter(NOBODY);
  writer.add(code, args);
  return writer.seal(0);
}

export class SpaceLimitProposer {
  readonly #quotaBytes: number | undefined;
  /** Where it was proposed last in this leadership. */
  #slot: Slot = 0;

  /** `quotaBytes`: 0 is no quota, undefined leaves what was agreed on. */
  constructor(quotaBytes: number | undefined) {
    this.#quotaBytes = quotaBytes;
  }

  /** A new leadership begins. */
  begin(): void {
    this.#slot = 0;
  }

  /** Whether something else should be agreed on, and is not on its way. */
  isDue(applied: Slot, present: GrowthBounds, diskFull: boolean): boolean {
    const wanted = this.#wanted(present, diskFull);
    const isSame = wanted.quotaBytes === present.quotaBytes && wanted.diskFull === present.diskFull;
    return !isSame && applied >= this.#slot;
  }

  /** The bundle that goes into the batch of `slot`. */
  bundle(slot: Slot, present: GrowthBounds, diskFull: boolean): Uint8Array {
    this.#slot = slot;
    return leaderBundle(INTERNAL.growth, encodeGrowth(this.#wanted(present, diskFull)));
  }

  #wanted(present: GrowthBounds, diskFull: boolean): GrowthBounds {
    return { quotaBytes: this.#quotaBytes ?? present.quotaBytes, diskFull };
  }
}

/**
 * What will be refused when it is applied is refused before it takes room in the log, where that is certain. Over a
 * quota only the leader may know: what others see may be older, and what was deleted meanwhile was acknowledged. And
 * it may know only while nothing waits at this server that could make room: no write overtakes that. Of a request in a session
 * only the log knows whether it was done before.
 */
export function growthRefusal(
  store: Store,
  mayKnow: boolean,
  code: number,
  args: readonly string[],
): ErrorReply | Failure | undefined {
  const { diskFull } = store.growth;
  if (!diskFull && !mayKnow) return undefined;
  const refusal = store.refuseGrowth(code, args);
  if (refusal === undefined || code !== INTERNAL.once) return refusal;
  return diskFull && isNewInSession(store, args)
    ? new Failure('notDone', "the leader's disk is full")
    : undefined;
}

/**
 * As far as this replica knows. An earlier attempt may be about to be applied, and only the log can answer a
 * repetition. So the refusal concerns this attempt alone, which may be repeated.
 */
function isNewInSession(store: Store, args: readonly string[]): boolean {
  const { session, sequence } = keyOfOnce(args);
  const present = store.sessions.peek(session);
  return present !== undefined && present.sequence < sequence;
}
