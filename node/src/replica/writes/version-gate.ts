/**
 * Keeps a command out of the log unless the cluster has agreed on the version that it needs. The command waits
 * only while this replica is catching up, and so may not have learned the version yet.
 */
import { isAgreedOn } from '../../kv/execution/version-needed.ts';
import { VERSION_TOO_LOW } from '../../paxos/cluster-version.ts';
import { STALL_MS_MAX } from '../../flow/limits.ts';
import { Failure, type ReplicaApi, type ReplySink } from '../replica-api.ts';

const NOT_AGREED =
  'this replica cannot confirm yet that all members support this command: it has not caught up since it started';

export interface VersionGateOptions {
  readonly version: () => number;
  readonly isVersionKnown: () => boolean;
  readonly nowMs: () => number;
  /** Receives the writes that pass the gate. */
  readonly write: ReplicaApi['write'];
}

interface HeldWrite {
  readonly code: number;
  readonly args: readonly string[];
  readonly token: number;
  readonly deadlineMs: number;
}

export class VersionGate {
  readonly #options: VersionGateOptions;
  /** Later writes of the same sink are held too, to keep their order. */
  readonly #held = new Map<ReplySink, HeldWrite[]>();

  constructor(options: VersionGateOptions) {
    this.#options = options;
  }

  write(code: number, args: readonly string[], sink: ReplySink, token: number): void {
    const { version, isVersionKnown, nowMs, write } = this.#options;
    const earlier = this.#held.size === 0 ? undefined : this.#held.get(sink);
    if (earlier === undefined) {
      if (isAgreedOn(code, args, version())) return write(code, args, sink, token);
      if (isVersionKnown()) return sink.settle(token, new Failure('notDone', VERSION_TOO_LOW));
      this.#held.set(sink, []);
    }
    this.#held.get(sink)?.push({ code, args, token, deadlineMs: nowMs() + STALL_MS_MAX });
  }

  /** Passes or refuses the held writes. Called in every turn. */
  review(): void {
    if (this.#held.size === 0) return;
    const { version, isVersionKnown, nowMs, write } = this.#options;
    for (const [sink, writes] of this.#held) {
      for (let first = writes[0]; first !== undefined; first = writes[0]) {
        const { code, args, token, deadlineMs } = first;
        if (isAgreedOn(code, args, version())) write(code, args, sink, token);
        else if (isVersionKnown()) sink.settle(token, new Failure('notDone', VERSION_TOO_LOW));
        else if (nowMs() >= deadlineMs) sink.settle(token, new Failure('notDone', NOT_AGREED));
        else break;
        writes.shift();
      }
      if (writes.length === 0) this.#held.delete(sink);
    }
  }

  refuseAll(reason: string): void {
    for (const [sink, writes] of this.#held) {
      this.#held.delete(sink);
      for (const { token } of writes) sink.settle(token, new Failure('notDone', reason));
    }
  }
}
