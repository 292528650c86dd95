/** Executes commands on a private store, as applying the log would. */
import { commandByName } from '../execution/registry.ts';
import type { Reply } from '../../../lib/redis/reply.ts';
import { tinyTier } from '../heap/cold/testing/memory-runs.ts';
import { Store } from '../store.ts';

/** Makes a test run with nearly all values on disk. */
const IS_COLD = process.env['PAXOSKV_TEST_COLD'] === '1';

export class Caller {
  readonly store: Store;
  nowMs = 1_800_000_000_000;
  random = 0.5;

  constructor(store = new Store(undefined, 0, IS_COLD ? tinyTier() : undefined)) {
    this.store = store;
  }

  /** Runaway scripts take many seconds under the default. */
  setWorkBudget(steps: number): this {
    this.store.state.definitions.set('setting', 'work-budget', String(steps));
    return this;
  }

  /** Splits the line at spaces. `''` stands for an empty argument. */
  call(line: string): Reply {
    const [name = '', ...args] = line.split(' ').map((word) => (word === "''" ? '' : word));
    return this.words(name, ...args);
  }

  words(name: string, ...args: string[]): Reply {
    const command = commandByName(name);
    if (command === undefined) throw new Error(`there is no command ${name}`);
    this.store.state.timeMs = this.nowMs;
    const { code } = command.loggedForm?.isNeeded(args) === true ? command.loggedForm.command : command;
    if (IS_COLD) while (this.store.mover?.step() === true);
    return this.store.executor.execute(code, args, { nowMs: this.nowMs, random: this.random });
  }
}
