/** A store with a hub attached, whose turns run when the test says so. */
import { inDatabase } from '../../kv/wrappers/in-database.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { commandByName } from '../../kv/execution/registry.ts';
import { Store } from '../../kv/store.ts';
import { encodeTransaction } from '../../kv/wrappers/multi-exec.ts';
import { WatchHub } from '../watch-hub.ts';
import { WATCH_LIMITS, type WatchLimits } from '../limits.ts';
import { type Subscriber, Watch, type WatchEnd, type WatchRequest } from '../watch.ts';

export const REQUEST: WatchRequest = {
  database: 0,
  key: '',
  isPrefix: true,
  from: undefined,
  previous: false,
  tag: 0,
};

export class WatchedStore {
  readonly store = new Store();
  readonly hub: WatchHub;
  #turns: (() => void)[] = [];

  constructor(limits: Partial<WatchLimits> = {}) {
    this.hub = new WatchHub({
      defer: (turn) => this.#turns.push(turn),
      limits: { ...WATCH_LIMITS, ...limits },
    });
    this.hub.attach(this.store);
  }

  /** `SET key value` and the like. */
  run(...words: string[]): void {
    this.runIn(0, ...words);
  }

  /** Like `run`, for a write in any database. */
  runIn(database: number, ...[name = '', ...rest]: string[]): void {
    const { code, args } = inDatabase(database, 'write', codeOf(name), rest);
    this.store.executor.execute(code, args, { nowMs: 1_000, random: 0 });
  }

  /** Commands that share a revision. */
  transaction(...commands: string[][]): void {
    const queued = commands.map(([name = '', ...args]) => ({ code: codeOf(name), args }));
    this.store.executor.execute(INTERNAL.exec, encodeTransaction([], 0, queued), { nowMs: 1_000, random: 0 });
  }

  /** Runs one turn of the hub, if it wants one. Returns whether it did. */
  turn(): boolean {
    const turn = this.#turns.shift();
    turn?.();
    return turn !== undefined;
  }

  settle(): void {
    while (this.turn());
  }

  /** Creates a watch, and throws if it is refused. */
  watch(subscriber: Subscriber, request: Partial<WatchRequest> = {}): Watch {
    const watch = this.ask(subscriber, request);
    if (!(watch instanceof Watch)) throw new Error(`refused: ${watch.detail}`);
    return watch;
  }

  ask(subscriber: Subscriber, request: Partial<WatchRequest> = {}): Watch | WatchEnd {
    return this.hub.create({ ...REQUEST, ...request }, subscriber);
  }
}

function codeOf(name: string): number {
  const command = commandByName(name);
  if (command === undefined) throw new Error(`no command ${name}`);
  return command.code;
}
