/**
 * Bounds the memory of clients that are blocked in `XREAD`. Only their own replica knows them, so they get
 * the room that the replicated waits leave, and never affect how an entry applies.
 */
import { commandByCode } from '../../kv/execution/registry.ts';
import { refuseWait } from '../../kv/state/wait-limits.ts';
import { unsharedWaitBytes } from '../../kv/state/waits.ts';
import type { Store } from '../../kv/store.ts';
import { WaitingReads, type WaitingReadsOptions } from '../blocking/waiting-reads.ts';
import type { ReplySink } from '../replica-api.ts';

export class BoundedWaitingReads extends WaitingReads {
  readonly #store: () => Store;
  #bytes = 0;

  constructor(options: WaitingReadsOptions) {
    super(options);
    this.#store = options.store;
  }

  override wrapSink(code: number, args: readonly string[], sink: ReplySink): ReplySink {
    const plan = commandByCode(code)?.watching?.(args);
    if (plan === undefined) return sink;
    return super.wrapSink(code, args, this.#charging(sink, unsharedWaitBytes(args, plan.keys)));
  }

  /** Returns a sink that counts `bytes` while its client is blocked, or refuses the client. */
  #charging(sink: ReplySink, bytes: number): ReplySink {
    let isCharged = false;
    const release = (): void => {
      if (isCharged) this.#bytes -= bytes;
      isCharged = false;
    };
    return {
      beginWait: (token, leave) => {
        const { state } = this.#store();
        const refusal = refuseWait(state, state.waits.bytes + this.#bytes, bytes);
        if (refusal !== undefined) {
          leave();
          return sink.settle(token, refusal);
        }
        this.#bytes += bytes;
        isCharged = true;
        sink.beginWait?.(token, () => {
          release();
          leave();
        });
      },
      settle: (token, outcome) => {
        release();
        sink.settle(token, outcome);
      },
      takeSteps: (token, read) => sink.takeSteps?.(token, read) === true,
      lacksRoom: (token) => sink.lacksRoom?.(token) === true,
      sinceMs: (token) => sink.sinceMs?.(token) ?? Number.POSITIVE_INFINITY,
    };
  }
}
