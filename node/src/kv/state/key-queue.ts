/**
 * The clients that are blocked on one key. Those that compete for the same elements form a line: the consumers
 * of one group, the clients of a list, or those of a sorted set. Only the front of each line is visited, so
 * the cost of an element does not depend on how many clients are idle.
 */
import type { Keyspace } from '../keyspace/keyspace.ts';
import type { ClaimPlan, WaitPlan } from '../keyspace/wait-plan.ts';
import { SortedList } from './sorted-list.ts';

export interface QueuedWait {
  /** The process of the blocked client. */
  readonly process: string;
  /** A client that has waited longer has a lower ticket. */
  readonly ticket: number;
  /** Orders equal tickets. Its value may differ between replicas, but not its order. */
  readonly arrival: number;
  readonly plan: WaitPlan;
  /** The key whose elements have been offered to the client. */
  offeredAt: string | undefined;
}

export class KeyQueue<Wait extends QueuedWait> {
  readonly database: number;
  readonly key: string;
  /** Includes the clients that have an offer, of this key or of another. */
  size = 0;
  /** The clients without an offer. */
  readonly #idle = new SortedList<Wait>(byLineAndTicket);
  /** The clients without an offer that claim pending entries. */
  #claiming: SortedList<Wait> | undefined;
  /** The clients with an offer of this key. */
  #offered: SortedList<Wait> | undefined;

  constructor(database: number, key: string) {
    this.database = database;
    this.key = key;
  }

  /** A client must be unlisted while its `offeredAt` changes. */
  list(wait: Wait): void {
    if (wait.offeredAt === this.key) (this.#offered ??= new SortedList<Wait>(byTicket)).add(wait);
    if (wait.offeredAt !== undefined) return;
    this.#idle.add(wait);
    if (claimOf(wait) !== undefined) (this.#claiming ??= new SortedList<Wait>(byClaimAndTicket)).add(wait);
  }

  unlist(wait: Wait): void {
    if (wait.offeredAt === this.key) this.#offered?.delete(wait);
    if (wait.offeredAt !== undefined) return;
    this.#idle.delete(wait);
    if (claimOf(wait) !== undefined) this.#claiming?.delete(wait);
  }

  /** Counts the elements that were offered to clients with lower tickets, optionally at one end only. */
  offeredBefore(ticket: number, end?: string): number {
    let elements = 0;
    for (const wait of this.#offered?.items ?? []) {
      if (wait.ticket >= ticket) break;
      if (end === undefined || wait.plan.end === end) elements += wait.plan.count;
    }
    return elements;
  }

  /** Returns the clients for which there are elements that have not been offered, oldest first. */
  nextInLine(keyspace: Keyspace): Wait[] {
    const type = keyspace.find(this.key)?.type;
    const chosen: Wait[] = [];
    let offeredByGroup: Map<string, number> | undefined;
    for (const [start, end] of rangesOf(this.#idle, byLine)) {
      const first = this.#idle.items[start] as Wait;
      let offered = 0;
      if (first.plan.type === 'stream')
        offered = (offeredByGroup ??= this.#offeredByEnd()).get(first.plan.end) ?? 0;
      else if (first.plan.type === type) {
        // The key is no stream, so each consumer gets an offer and then an error. Those ahead count already.
        offered = this.offeredBefore(Number.POSITIVE_INFINITY);
        for (const wait of chosen) if (byTicket(wait, first) < 0) offered += wait.plan.count;
      } else continue;
      let left = first.plan.length(keyspace, this.key) - offered;
      for (let at = start; at < end && left > 0; at += 1) {
        const wait = this.#idle.items[at] as Wait;
        chosen.push(wait);
        left -= wait.plan.count;
      }
    }
    return chosen.toSorted(byTicket);
  }

  /** Of the consumers without an offer that claim the same entries, returns the first of each process. */
  *firstClaimers(): Generator<readonly [Wait, ClaimPlan]> {
    if (this.#claiming === undefined) return;
    for (const [start] of rangesOf(this.#claiming, byClaim)) {
      const wait = this.#claiming.items[start] as Wait;
      yield [wait, claimOf(wait) as ClaimPlan];
    }
  }

  #offeredByEnd(): Map<string, number> {
    const elements = new Map<string, number>();
    for (const { plan } of this.#offered?.items ?? [])
      elements.set(plan.end, (elements.get(plan.end) ?? 0) + plan.count);
    return elements;
  }
}

/** Returns the ranges of clients that are equal in `compare`, by which the list is sorted first. */
function rangesOf<Wait extends QueuedWait>(
  list: SortedList<Wait>,
  compare: (one: QueuedWait, other: QueuedWait) => number,
): [number, number][] {
  const ranges: [start: number, end: number][] = [];
  for (let start = 0; start < list.items.length;) {
    const first = list.items[start] as QueuedWait;
    const isEqual = (wait: QueuedWait | undefined): boolean =>
      wait !== undefined && compare(wait, first) === 0;
    const end = isEqual(list.items[start + 1]) ? list.endOf(isEqual, start) : start + 1;
    ranges.push([start, end]);
    start = end;
  }
  return ranges;
}

function claimOf({ plan }: QueuedWait): ClaimPlan | undefined {
  return plan.type === 'stream' ? plan.claim : undefined;
}

/** `nextInLine` needs the consumers first. */
const TYPE_RANKS = { stream: 0, list: 1, zset: 2 } as const;

function byLine({ plan: one }: QueuedWait, { plan: other }: QueuedWait): number {
  if (one.type !== other.type) return TYPE_RANKS[one.type] - TYPE_RANKS[other.type];
  return one.type === 'stream' ? byText(one.end, other.end) : 0;
}

function byClaim(one: QueuedWait, other: QueuedWait): number {
  const idleMs = (claimOf(one) as ClaimPlan).idleMsMin - (claimOf(other) as ClaimPlan).idleMsMin;
  return byLine(one, other) || idleMs || byText(one.process, other.process);
}

function byTicket(one: QueuedWait, other: QueuedWait): number {
  return one.ticket - other.ticket || one.arrival - other.arrival;
}

function byLineAndTicket(one: QueuedWait, other: QueuedWait): number {
  return byLine(one, other) || byTicket(one, other);
}

function byClaimAndTicket(one: QueuedWait, other: QueuedWait): number {
  return byClaim(one, other) || byTicket(one, other);
}

function byText(one: string, other: string): number {
  if (one === other) return 0;
  return one < other ? -1 : 1;
}
