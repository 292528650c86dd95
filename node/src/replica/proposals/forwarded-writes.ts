/**
 * Queues the writes that followers forward to this leader. Within a ballot, the bundles of each process are
 * accepted in order and only once, so a follower may safely retransmit.
 */
import { checkBundle, bundleHeader } from '../../codec/command-batch.ts';
import type { Forward } from '../../codec/peer-message.ts';
import { BALLOT_NONE, type Ballot, sameBallot } from '../../paxos/ballot.ts';
import { workExpected } from '../../kv/declaration/command.ts';
import { commandByCode } from '../../kv/execution/registry.ts';
import { FORWARDED_WAITING_BYTES_MAX } from '../limits.ts';

/** The writes that one replica collected in one turn. */
export interface Bundle {
  readonly bytes: Uint8Array;
  /** See `workExpected`. */
  readonly work: number;
}

export class ForwardedWrites {
  #ballot: Ballot = BALLOT_NONE;
  /** For each process, the number of the next request to accept. */
  readonly #expected = new Map<number, number>();
  #bundles: Bundle[] = [];
  #bytes = 0;

  get count(): number {
    return this.#bundles.length;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Starts a new leadership. Queued bundles belonged to an earlier one, and are dropped. */
  begin(ballot: Ballot): void {
    this.#ballot = ballot;
    this.#expected.clear();
    this.#bundles = [];
    this.#bytes = 0;
  }

  /**
   * Queues the bundle. It is dropped if it is for another ballot, a duplicate or out of order, or if the
   * queue is full. Throws `Corruption` if it is malformed.
   */
  offer(forward: Forward): void {
    if (!sameBallot(forward.ballot, this.#ballot)) return;
    // Every replica must execute what is in the log, so a bundle that cannot be executed is refused here.
    const work = checkBundle(forward.bundle, workOf);
    const { process, first, count } = bundleHeader(forward.bundle);
    // A follower that installs a snapshot abandons its earlier bundles: see `PendingWrites.forgetSubmitted`.
    const expected = Math.max(this.#expected.get(process) ?? 0, forward.firstOfBallot);
    if (first !== expected || this.#bytes + forward.bundle.length > FORWARDED_WAITING_BYTES_MAX) return;
    this.#expected.set(process, first + count);
    this.#bundles.push({ bytes: forward.bundle, work });
    this.#bytes += forward.bundle.length;
  }

  /**
   * Removes and returns the bundles for the next batch: as many as fit, but at least one if any is queued.
   */
  take(bytesMax: number, workMax = Number.POSITIVE_INFINITY): Bundle[] {
    let count = 0;
    let bytes = 0;
    let work = 0;
    for (const bundle of this.#bundles) {
      if (count > 0 && (bytes + bundle.bytes.length > bytesMax || work + bundle.work > workMax)) break;
      count += 1;
      bytes += bundle.bytes.length;
      work += bundle.work;
    }
    const taken = this.#bundles.slice(0, count);
    this.#bundles = this.#bundles.slice(count);
    this.#bytes -= bytes;
    return taken;
  }
}

function workOf(code: number, argumentCount: number): number | undefined {
  const command = commandByCode(code);
  return command === undefined ? undefined : workExpected(command, argumentCount);
}
