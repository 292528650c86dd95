/** The blocked clients of a replica whose log is applied only when the test requests it. */
import assert from 'node:assert/strict';
import { commandByName } from '../../../kv/execution/registry.ts';
import { Caller } from '../../../kv/testing/caller.ts';
import type { Outcome, ReplySink } from '../../replica-api.ts';
import { WaitingClients } from '../waiting-clients.ts';

export interface Written {
  readonly code: number;
  readonly args: readonly string[];
  readonly sink: ReplySink;
}

export class Waiting extends Caller {
  clockMs = 0;
  log: Written[] = [];
  readonly answers: Outcome[] = [];
  /** The texts of its notices. */
  readonly notices: string[] = [];
  leave: (() => void) | undefined;
  readonly clients = new WaitingClients({
    clock: { nowMs: () => this.clockMs },
    observe: (event) => {
      if (event.kind === 'notice') this.notices.push(event.text);
    },
    wake: () => undefined,
    self: 1,
    incarnation: 2,
    availability: { isCutOff: false },
    applier: { store: this.store },
    write: (code, args, sink) => this.log.push({ code, args, sink }),
  });

  /** Without `takeReceipt`, every reply counts as written. */
  wait(line: string, takeReceipt?: ReplySink['takeReceipt']): void {
    const [name = '', ...args] = line.split(' ');
    const command = commandByName(name);
    const plan = command?.blockingWrite?.(args);
    assert(command !== undefined && plan !== undefined);
    const sink: ReplySink = {
      ...(takeReceipt && { takeReceipt }),
      settle: (_token, outcome) => this.answers.push(outcome),
      beginWait: (_token, leave) => {
        this.leave = leave;
      },
    };
    this.clients.begin(command.code, args, plan, sink, 0, this.clockMs);
  }

  /** Applies or fails the entries in the log until it is empty. */
  apply(): void {
    this.clients.work(this.clockMs, true);
    while (this.log.length > 0) {
      const { code, args, sink } = this.log.shift() as Written;
      sink.settle(0, this.store.executor.execute(code, args, { nowMs: 0, random: 0 }));
      this.clients.work(this.clockMs, true);
    }
  }
}
