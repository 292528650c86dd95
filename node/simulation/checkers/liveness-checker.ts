/** The final liveness check: once the cluster has recovered, a write through each replica must succeed. */
import { commandByName } from '../../src/kv/execution/registry.ts';
import { OK } from '../../lib/redis/reply.ts';
import { Failure, type Outcome, type ReplySink } from '../../src/replica/replica-api.ts';
import type { History, Operation } from '../clients/history.ts';
import type { Machine } from '../machine/machine.ts';
import type { Time } from '../runtime/time.ts';

/** No client of the workload has this number. */
const CLIENT = 0;

export class LivenessChecker implements ReplySink {
  readonly #operations: Operation[] = [];
  readonly #machines: readonly Machine[];
  readonly #history: History;

  /**
   * `requestCounts` has the number of requests that each process has sent through the log. `mayGrow` is true
   * if no quota can reject the writes.
   */
  constructor(
    machines: readonly Machine[],
    time: Time,
    history: History,
    requestCounts: Map<number, number>,
    mayGrow: boolean,
  ) {
    this.#machines = machines;
    this.#history = history;
    const code = commandByName(mayGrow ? 'SET' : 'DEL')?.code;
    if (code === undefined) throw new Error('no such command');
    for (const [index, { place, incarnation: process, replica }] of machines.entries()) {
      if (replica === undefined) throw new Error(`replica ${place} is not running`);
      const args = mayGrow ? [`last ${place}`, 'written'] : [`last ${place}`];
      const request = (requestCounts.get(process) ?? 0) + 1;
      // A client may still be in the middle of an upload, whose next request needs another number.
      requestCounts.set(process, request);
      const call = { client: CLIENT, path: 'log', code, args, process, request } as const;
      this.#operations.push(history.call({ ...call, calledAtMs: time.now }));
      replica.clients.write(code, args, this, index);
    }
  }

  settle(token: number, outcome: Outcome): void {
    const operation = this.#operations[token];
    if (operation === undefined) throw new Error(`AnsweredOnce: there is no last write ${token}`);
    operation.outcome = outcome;
    operation.slotAtReturn = this.#machines[token]?.replica?.applier.applied ?? 0;
    if (outcome instanceof Failure) return;
    this.#history.answered += 1;
    this.#history.acknowledge(operation.slotAtReturn);
  }

  /** Describes the first write that has not succeeded. Undefined once all have. */
  get fault(): string | undefined {
    const index = this.#operations.findIndex(({ outcome }) => outcome !== OK && outcome !== 0);
    if (index < 0) return undefined;
    const outcome = this.#operations[index]?.outcome;
    const text = outcome instanceof Failure ? `refused: ${outcome.reason}` : JSON.stringify(outcome);
    return `Liveness: the last write through replica ${this.#machines[index]?.place} returned ${text}`;
  }
}
