/**
 * Keeps a command out of the log until the cluster has agreed on the version that it needs. If a member runs
 * an older release, the command is refused immediately. Otherwise it waits, because this replica has not
 * learned the version yet, or the leader is about to raise it.
 */
import { isAgreedOn, versionNeeded } from '../../kv/execution/version-needed.ts';
import { VERSION_TOO_LOW } from '../../paxos/cluster-version.ts';
import { STALL_MS_MAX } from '../../flow/limits.ts';
import { Failure, type ReplicaApi, type ReplySink } from '../replica-api.ts';

const NOT_AGREED =
  'this replica cannot confirm yet that all members support this command: it has just started, or a member is down during an upgrade';

export interface VersionGateOptions {
  readonly version: () => number;
  /** Whether a member has reported that it does not support this version. */
  readonly hasMemberBelow: (version: number) => boolean;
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
    const { version, hasMemberBelow, nowMs, write } = this.#options;
    const earlier = this.#held.size === 0 ? undefined : this.#held.get(sink);
    if (earlier === undefined) {
      if (isAgreedOn(code, args, version())) return write(code, args, sink, token);
      if (hasMemberBelow(versionNeeded(code, args)))
        return sink.settle(token, new Failure('notDone', VERSION_TOO_LOW));
      this.#held.set(sink, []);
    }
    this.#held.get(sink)?.push({ code, args, token, deadlineMs: nowMs() + STALL_MS_MAX });
  }

  /** Passes or refuses the held writes. Called in every turn. */
  review(): void {
    if (this.#held.size === 0) return;
    const { version, hasMemberBelow, nowMs, write } = this.#options;
    for (const [sink, writes] of this.#held) {
      for (let first = writes[0]; first !== undefined; first = writes[0]) {
        const { code, args, token, deadlineMs } = first;
        if (isAgreedOn(code, args, version())) write(code, args, sink, token);
        else if (hasMemberBelow(versionNeeded(code, args)))
          sink.settle(token, new Failure('notDone', VERSION_TOO_LOW));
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
