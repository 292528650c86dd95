/** A client's connection to one process of one group. */
import { knownCommand } from '../../src/kv/execution/registry.ts';
import type { AssembledReplica } from '../../src/replica/assemble.ts';
import { Failure, type Outcome } from '../../src/replica/replica-api.ts';
import { Violation } from '../violation.ts';
import type { Call } from '../clients/session-client.ts';
import type { Machine } from '../machine/machine.ts';
import type { Group } from './group.ts';

const CLOSED = new Failure('unknown', 'the replica has crashed');

export class Connection {
  readonly group: Group;
  readonly replica: AssembledReplica;
  readonly #machine: Machine;
  readonly #pending = new Map<number, { readonly code: number; readonly done: (outcome: Outcome) => void }>();
  #token = 0;

  constructor(group: Group, machine: Machine, replica: AssembledReplica) {
    this.group = group;
    this.#machine = machine;
    this.replica = replica;
  }

  get isOpen(): boolean {
    return this.#machine.replica === this.replica;
  }

  /** The commands that await their replies. */
  get names(): string[] {
    return [...this.#pending.values()].map(({ code }) => knownCommand(code).name);
  }

  /** The branch of the history that the replica is on: see `Ledger`. */
  get branch(): number {
    return this.replica.applier.replication?.term.promotions ?? 0;
  }

  send(path: 'read' | 'write', { code, args }: Call, done: (outcome: Outcome) => void): void {
    const token = (this.#token += 1);
    this.#pending.set(token, { code, done });
    if (this.isOpen) this.#machine.process?.run(() => this.replica.clients[path](code, args, this, token));
  }

  readStale({ code, args }: Call): Outcome {
    return this.replica.clients.readStale(code, args);
  }

  settle(token: number, outcome: Outcome): void {
    const done = this.#pending.get(token)?.done;
    if (done === undefined) throw new Violation(`AnsweredOnce: ${this.group.name} answers a request twice`);
    this.#pending.delete(token);
    done(outcome);
  }

  /** Fails the pending requests if the process has ended. */
  review(): void {
    if (!this.isOpen) for (const token of this.#pending.keys()) this.settle(token, CLOSED);
  }
}
