/** Looks up commands while an entry is applied, when those of later cluster versions must stay unknown. */
import assert from 'node:assert/strict';
import type { ErrorReply } from '../../../lib/redis/reply.ts';
import type { Command } from '../declaration/command.ts';
import type { WaitPlan } from '../keyspace/wait-plan.ts';
import type { CommandLookup } from '../scope/store-scope.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { commandByName, knownCommand } from './registry.ts';

export class AgreedCommands implements CommandLookup {
  readonly #state: ClusterState;

  constructor(state: ClusterState) {
    this.#state = state;
  }

  byName(name: string): Command | undefined {
    const command = commandByName(name);
    return command !== undefined && this.#state.rules.supports(command) ? command : undefined;
  }

  byCode(code: number): Command {
    return knownCommand(code);
  }

  planWait(code: number, args: readonly string[]): WaitPlan | ErrorReply {
    const plan = knownCommand(code).blockingWrite?.(args);
    assert(plan !== undefined, 'command-is-known: only some commands wait');
    return plan;
  }
}
