/**
 * Makes sure that the cluster keeps other clients out of a copy. From cluster version 8 on, the log does
 * that. Before, each replica does it for its own clients, and only as far as it has applied the log.
 */
import type { OptionSpec } from '../../lib/cli/command-line.ts';
import { CommandFailure, refused } from '../../lib/cli/failure.ts';
import { SINCE } from '../../src/paxos/cluster-version.ts';
import { ReplicaReader } from '../archive/replica-reader.ts';
import type { Invocation } from '../cli/command.ts';
import { type Reached, survey } from '../client/cluster-status.ts';

export const ALLOW_CLIENT_WRITES: OptionSpec = {
  name: 'allow-client-writes',
  help: 'with --from: follow even if replicas of an older release accept writes that the copy may overwrite',
};

export class WriteBarrier {
  readonly #invocation: Invocation;

  constructor(invocation: Invocation) {
    this.#invocation = invocation;
  }

  /** Throws `CommandFailure` if a replica would let clients write to the copy. */
  async require(): Promise<void> {
    if (this.#invocation.line.has(ALLOW_CLIENT_WRITES.name)) return;
    const older = (await this.#gatekeepers()).find(({ status }) => status.supports < SINCE.importGuards);
    if (older !== undefined)
      throw refused(
        `replica ${older.status.id} runs release ${older.status.release}, which accepts writes of clients that a live migration would overwrite`,
        `upgrade all replicas first; or keep all writers away until the switch, and pass --${ALLOW_CLIENT_WRITES.name}`,
      );
  }

  /** Waits until the replicas that serve clients know that a copy has begun, or has ended. */
  async publish(): Promise<void> {
    const { connections, signal } = this.#invocation;
    const outcomes = await Promise.allSettled(
      (await this.#gatekeepers())
        .filter(({ status }) => status.ready && status.supports >= SINCE.importGuards)
        .map(({ endpoint, status }) =>
          new ReplicaReader(connections, endpoint, status.cluster ?? '', signal).end(),
        ),
    );
    // A replica that fails here has just lost its quorum, and so executes no writes either.
    for (const outcome of outcomes)
      if (outcome.status === 'rejected' && !(outcome.reason instanceof CommandFailure)) throw outcome.reason;
  }

  /** Returns the reachable replicas, unless the log itself refuses the writes. */
  async #gatekeepers(): Promise<Reached[]> {
    const { reached } = await survey(this.#invocation.connections, this.#invocation.signal);
    if (reached.some(({ status }) => (status.version ?? 0) >= SINCE.importGuards)) return [];
    return reached.filter(({ status }) => status.role !== 'stranger');
  }
}
