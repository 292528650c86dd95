/**
 * The writes that followers forward to this leader. Bundles of each process are accepted in order and once
 * within the ballot, so a follower may send a bundle again when it hears nothing.
 */
import { checkBundle, bundleHeader } from '../../codec/command-batch.ts';
import type { Forward } from '../../codec/message.ts';
import { BALLOT_NONE, type Ballot, sameBallot } from '../../paxos/ballot.ts';
import { workExpected } from '../../kv/declaration/command.ts';
import { commandByCode } from '../../kv/execution/registry.ts';
import { FORWARDED_WAITING_BYTES_MAX } from '../limits.ts';

/** The writes that one replica gathered in one turn. */
export interface Bundle {
  readonly bytes: Uint8Array;
  /** See `workExpected`. */
  readonly work: number;
}

export class ForwardedWrites {
  #ballot: Ballot = BALLOT_NONE;
  /** By process: the number of the next request that is taken. */
  readonly #expected = new Map<number, number>();
  #bundles: Bundle[] = [];
  #bytes = 0;

  get bytes(): number {
    return this.#bytes;
  }

  /** A new leadership begins. Bundles that waited belonged to another one and are dropped. */
  begin(ballot: Ballot): void {
    this.#ballot = ballot;
    this.#expected.clear();
    this.#bundles = [];
    this.#bytes = 0;
  }

  /**
   * Takes the bundle, or drops it: of another ballot, taken already, out of order, or too much. Throws
   * `Corruption` when it is not what a server of ours writes.
   */
  offer(forward: Forward): void {
    if (!sameBallot(forward.ballot, this.#ballot)) return;
    // Once it is in the log every replica must execute it: what none of them can is refused here.
    const work = checkBundle(forward.bundle, workOf);
    const { process, first, count } = bundleHeader(forward.bundle);
    // A follower that has taken over a snapshot gives up what it had sent before: see `PendingWrites.forgetSubmitted`.
    const expected = Math.max(this.#expected.get(process) ?? 0, forward.firstOfBallot);
    if (first !== expected || this.#bytes + forward.bundle.length > FORWARDED_WAITING_BYTES_MAX) return;
    this.#expected.set(process, first + count);
    this.#bundles.push({ bytes: forward.bundle, work });
    this.#bytes += forward.bundle.length;
  }

  /** Removes and returns what goes into the next batch: as much as there is room for, at least one bundle. */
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
