/** A Redis port in virtual time with the data of `ReplyExamples`, which measures its memory. */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { footprintBytes } from '../../../kv/lua/budget.ts';
import { SCRIPT_BUDGET_BYTES_MAX, setScriptMemory } from '../../../kv/state/script-memory.ts';
import { Caller } from '../../../kv/testing/caller.ts';
import { TIMEOUTS } from '../../../flow/memory/limits.ts';
import { StoreReplica } from '../../../replica/testing/store-replica.ts';
import { VirtualPort } from '../../gateway/link/testing/virtual-port.ts';
import type { Mode } from '../server-context.ts';
import type { Words } from './hostile-requests.ts';
import { request } from './raw-client.ts';
import { ReplyExamples, SETUP } from './reply-examples.ts';
import { splitReplies } from './strict-resp.ts';
import { UnreadClient } from './unread-client.ts';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;
// A collection that has begun by itself would leave the garbage that has been created since.
collectGarbage();
setFlagsFromString('--no-incremental-marking');

/** The server has noticed by then that a client does not read, and has not disconnected it yet. */
const SETTLING_MS = 3 * TIMEOUTS.readingPause.limitMs;

export interface Memory {
  /** The JavaScript heap. Buffers are left out, because V8 frees them late, and they have no overhead. */
  readonly realBytes: number;
  readonly accountedBytes: number;
}

/** Adds what the running script and the uncommitted changes take from the memory budget. */
export interface RunningMemory extends Memory {
  readonly scriptBytes: number;
  readonly changesBytes: number;
}

export function encoded(requests: readonly Words[]): Buffer {
  return Buffer.from(requests.map((words) => request(...words)).join(''), 'latin1');
}

export class MeasuredPort {
  readonly examples: ReplyExamples;
  readonly #replica = new StoreReplica();
  readonly #caller = new Caller(this.#replica.store);
  readonly #servers = {
    plain: new VirtualPort(undefined, this.#replica),
    cluster: new VirtualPort(undefined, this.#replica, 'cluster'),
  };
  #subscriber: UnreadClient | undefined;

  constructor() {
    this.examples = new ReplyExamples(this.#caller, (words, mode) =>
      (this.ask([words], mode)[0] as string).replace(/^\$\d+\r\n/, '').slice(0, -2),
    );
    setScriptMemory(this.#replica.store.state, SCRIPT_BUDGET_BYTES_MAX);
    this.repair();
  }

  /** The reasons for which the server has disconnected clients. */
  get notices(): readonly string[] {
    return Object.values(this.#servers).flatMap(({ notices }) => notices);
  }

  /** Creates the data again if a request such as `FLUSHALL` has removed it, and returns whether it had. */
  repair(): boolean {
    const { definitions } = this.#replica;
    const hasKeys = this.#caller.call('EXISTS document:0') === 1;
    if (hasKeys && definitions.all('script').size > 0 && definitions.all('library').size > 0) return false;
    if (!hasKeys) this.examples.fill();
    this.#subscriber?.destroy();
    this.#subscriber = this.connect(encoded(SETUP));
    this.#subscriber.readAll();
    this.settle();
    return true;
  }

  connect(input: Buffer, mode: Mode = 'plain'): UnreadClient {
    const { port, loop } = this.#servers[mode];
    const client = new UnreadClient(port, loop);
    client.send(input);
    return client;
  }

  settle(): void {
    for (const { loop } of Object.values(this.#servers)) loop.advance(SETTLING_MS);
  }

  /** Sends the requests on a connection of their own, and returns the replies in RESP2 or RESP3. */
  ask(requests: readonly Words[], mode?: Mode): string[] {
    const client = this.connect(encoded(requests), mode);
    client.keepsText = true;
    client.readAll();
    this.settle();
    this.close([client]);
    return client.text.startsWith('%') ? splitReplies(client.text, 3) : splitReplies(client.text, 2);
  }

  close(clients: readonly UnreadClient[]): void {
    for (const client of clients) client.destroy();
    this.settle();
  }

  /** The work that commands have been charged so far. */
  get work(): number {
    return this.#replica.store.work.total;
  }

  /** The memory of all clients, as the server accounts for it. */
  get accountedBytes(): number {
    return Object.values(this.#servers).reduce((bytes, { port }) => bytes + port.memory.bytes, 0);
  }

  measure(): Memory {
    collectGarbage();
    return { realBytes: getHeapStatistics().used_heap_size, accountedBytes: this.accountedBytes };
  }

  /** Like `measure`, after much work. V8 frees some of its own data only in the second collection. */
  measureTwice(): Memory {
    collectGarbage();
    return this.measure();
  }

  /** Runs `work`, and measures when a script calls `redis.log`. */
  measureInScript(work: () => void): RunningMemory | undefined {
    const { scripts, units } = this.#replica.store;
    let memory;
    scripts.onLog = () =>
      (memory = { ...this.measure(), scriptBytes: footprintBytes(), changesBytes: units.changesBytes });
    work();
    scripts.onLog = undefined;
    return memory;
  }
}
