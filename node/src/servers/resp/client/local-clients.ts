/** The clients of both Redis ports of this replica, in the order of their ids. */
import { ErrorReply, NULL_ARRAY } from '../../../../lib/redis/reply.ts';
import type { ClientHandle } from './client.ts';
import { type ClientFilter, matches } from './client-filter.ts';
import { clientLine } from './client-line.ts';

const UNBLOCKED = new ErrorReply('UNBLOCKED client unblocked via CLIENT UNBLOCK');

/** How an unblocked command ends. */
export type Unblocking = 'timeout' | 'error';

export interface ClientPage {
  readonly text: string;
  /** The id after which the next page begins, or undefined if this is the last one. */
  readonly lastId: number | undefined;
}

export class LocalClients {
  #handles = new Map<number, ClientHandle>();
  #highestId = 0;
  /** A resumed connection brings its id with it, which breaks the order until the next list is made. */
  #isSorted = true;
  readonly #clock: () => number;

  constructor(clock: () => number) {
    this.#clock = clock;
  }

  add(handle: ClientHandle): void {
    const { id } = handle.client;
    if (id < this.#highestId) this.#isSorted = false;
    else this.#highestId = id;
    this.#handles.set(id, handle);
  }

  remove(handle: ClientHandle): void {
    this.#handles.delete(handle.client.id);
  }

  has(id: number): boolean {
    return this.#handles.has(id);
  }

  /** Omits closed connections, so that a client is counted once if all nodes are told to close it. */
  matching(filter: ClientFilter): ClientHandle[] {
    const { id } = filter;
    const candidates = id === undefined ? [...this.#handles.values()] : [this.#handles.get(id) ?? []].flat();
    const nowMs = this.#clock();
    return candidates.filter((handle) => !handle.isClosed && matches(filter, handle, nowMs));
  }

  /** Returns the client's line of CLIENT LIST, or an empty string if it is not connected here. */
  line(id: number): string {
    const handle = this.#handles.get(id);
    return handle === undefined ? '' : `${clientLine(handle, this.#clock())}\n`;
  }

  /** Returns the lines of the matching clients with an id above `afterId`, until they reach `bytes`. */
  page(filter: ClientFilter, afterId = 0, bytes = Number.POSITIVE_INFINITY): ClientPage {
    if (!this.#isSorted) this.#handles = new Map([...this.#handles].toSorted(([a], [b]) => a - b));
    this.#isSorted = true;
    const nowMs = this.#clock();
    const lines: string[] = [];
    let length = 0;
    for (const [id, handle] of this.#handles) {
      if (id <= afterId || !matches(filter, handle, nowMs)) continue;
      const line = `${clientLine(handle, nowMs)}\n`;
      lines.push(line);
      length += line.length;
      if (length >= bytes) return { text: lines.join(''), lastId: id };
    }
    return { text: lines.join(''), lastId: undefined };
  }

  /** Returns the number of clients that were unblocked: 0 or 1. */
  unblock(id: number, how: Unblocking): number {
    return this.#handles.get(id)?.unblock(how === 'error' ? UNBLOCKED : NULL_ARRAY) === true ? 1 : 0;
  }
}

/** Closes the connections, and calls back when no gateway can resume them. */
export function killAll(handles: readonly ClientHandle[], done: () => void): void {
  let missing = handles.length;
  if (missing === 0) return done();
  const killed = (): void => {
    missing -= 1;
    if (missing === 0) done();
  };
  for (const handle of handles) {
    handle.kill();
    handle.whenKilled(killed);
  }
}
