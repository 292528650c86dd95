/** Reads the log of a running replica or of a directory, for `paxosctl diff`. */
import { valueSummary } from '../../src/codec/value-checksum.ts';
import { ballotText } from '../../src/paxos/ballot.ts';
import type { Connections } from '../client/connections.ts';
import type { Endpoint } from '../client/endpoint.ts';
import type { ReplicaDirectory } from './replica-directory.ts';
import { jsonObject, problemOf, Refusal } from '../client/problem.ts';

export interface SlotValue {
  readonly slot: number;
  readonly ballot: string;
  readonly kind: string;
  readonly bytes: number;
  readonly checksum: string;
}

export interface SlotSource {
  /** The name for the heading of the table. */
  readonly name: string;
  /** All slots from `firstSlot` to this one are known to be chosen and can be read. */
  readonly chosen: number;
  /** The lowest slot that the log still holds. */
  readonly firstSlot: number;
  /**
   * Reads consecutive slots from `from` to at most `through`. Returns at least one if the log holds `from`.
   */
  read(from: number, through: number): Promise<readonly SlotValue[]>;
}

/** The maximum number of slots in one response. */
const PAGE_SLOTS = 1_000;

/** Reads the log of a running replica. Throws `CommandFailure`. */
export async function runningSource(
  connections: Connections,
  endpoint: Endpoint,
  id: string,
  signal: AbortSignal,
): Promise<SlotSource> {
  const page = async (query: string) => {
    const answer = await connections.send('admin', endpoint, { path: `/v1/log?${query}`, signal });
    if (answer.status !== 200) throw new Refusal(endpoint, problemOf(answer.status, answer.body));
    return (jsonObject(answer.body) ?? {}) as {
      readonly firstSlot: number;
      readonly entries: readonly SlotValue[];
      readonly chosen: number;
    };
  };
  const { firstSlot, chosen } = await page('limit=1');
  return {
    name: id,
    chosen,
    firstSlot,
    read: async (from, through) =>
      (await page(`from=${from}&limit=${Math.min(PAGE_SLOTS, through - from + 1)}`)).entries,
  };
}

/** The log in a directory. */
export function directorySource(directory: ReplicaDirectory): SlotSource {
  return {
    name: directory.name,
    chosen: directory.chosen,
    firstSlot: directory.firstSlot,
    read: async (from, through) =>
      (await directory.read(from, through)).map((entry) => ({
        slot: entry.slot,
        ballot: ballotText(entry.ballot),
        ...valueSummary(entry),
      })),
  };
}

/** Reads a source in ascending order of slots. */
export class SlotCursor {
  readonly source: SlotSource;
  readonly #through: number;
  #page: readonly SlotValue[] = [];

  constructor(source: SlotSource, through: number) {
    this.source = source;
    this.#through = through;
  }

  /** Undefined when the log does not hold the slot, or does not know that it is chosen. */
  async at(slot: number): Promise<SlotValue | undefined> {
    const { chosen, firstSlot } = this.source;
    if (slot > chosen || slot < firstSlot || firstSlot === 0) return undefined;
    const last = this.#page.at(-1)?.slot ?? 0;
    if (slot > last) this.#page = await this.source.read(slot, Math.min(this.#through, chosen));
    const first = this.#page[0]?.slot ?? 0;
    const value = this.#page[slot - first];
    return value?.slot === slot ? value : undefined;
  }
}
