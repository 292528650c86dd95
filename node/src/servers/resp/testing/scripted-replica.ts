/** A replica that answers when the test tells it to, in any order. */
import type {
  Outcome,
  LimitInputs,
  ReplicaApi,
  ReplicaStatus,
  ReplySink,
  Staleness,
} from '../../../replica/replica-api.ts';
import { StoreReplica } from '../../../replica/testing/store-replica.ts';
import { PendingPops } from '../../../replica/blocking/pending-pops.ts';
import { CURRENT_RULES } from '../../../kv/rules/current.ts';

const DEADLINE_MS = 10_000;

export interface Call {
  readonly kind: 'read' | 'write';
  readonly code: number;
  readonly args: readonly string[];
  settle(outcome: Outcome): void;
  /** Blocks the client, as `BLPOP` does on an empty list. */
  block(isTaking?: () => boolean): void;
}

export class ScriptedReplica implements ReplicaApi {
  readonly calls: Call[] = [];
  readonly broker = new StoreReplica().broker;
  readonly pause = new StoreReplica().pause;
  readonly admission = new StoreReplica().admission;
  readonly pendingPops = new PendingPops();
  readonly definitions = new StoreReplica().definitions;
  #changed: () => void = () => undefined;

  write(code: number, args: readonly string[], sink: ReplySink, token: number): void {
    this.#add('write', code, args, sink, token);
  }

  read(code: number, args: readonly string[], sink: ReplySink, token: number): void {
    this.#add('read', code, args, sink, token);
  }

  readStale(): Outcome {
    throw new Error('this replica has no stale reads');
  }

  get staleness(): Staleness {
    throw new Error('this replica has no stale reads');
  }

  status(): ReplicaStatus {
    return new StoreReplica().status();
  }

  takeScriptFinding(): ReturnType<ReplicaApi['takeScriptFinding']> {
    return undefined;
  }

  get appliedRules(): ReplicaApi['appliedRules'] {
    return CURRENT_RULES;
  }

  get appliedRevision(): number {
    return this.status().revision;
  }

  limitInputs(): LimitInputs {
    const { version, scriptMemory } = this.status();
    return { version, affordableBytes: scriptMemory.affordableBytes, requestBytes: 0 };
  }

  /** Resolves with all calls as text when there are `count` of them. */
  async called(count: number): Promise<string[]> {
    const deadlineMs = performance.now() + DEADLINE_MS;
    while (this.calls.length < count) {
      const leftMs = deadlineMs - performance.now();
      if (leftMs <= 0) throw new Error(`waited for ${count} calls, got ${this.calls.length}`);
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, leftMs);
        this.#changed = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    }
    return this.calls.map(({ kind, args }) => [kind, ...args].join(' '));
  }

  /** Settles the call at this position of `calls`. */
  settle(index: number, outcome: Outcome): void {
    this.calls[index]?.settle(outcome);
  }

  #add(kind: Call['kind'], code: number, args: readonly string[], sink: ReplySink, token: number): void {
    this.calls.push({
      kind,
      code,
      args,
      settle: (outcome) => sink.settle(token, outcome),
      block: (isTaking) => sink.beginWait?.(token, () => undefined, isTaking),
    });
    this.#changed();
  }
}
