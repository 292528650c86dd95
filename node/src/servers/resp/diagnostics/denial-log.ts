/** Records the authentication failures and permission denials of this replica, for `ACL LOG`. */
import { Double, MapReply } from '../../../../lib/redis/reply.ts';

/**
 * As in Redis, an event is merged into an equal one if that is among the newest entries and under a minute
 * old.
 */
const GROUPED_ENTRIES = 10;
const GROUPED_MS = 60_000;
/** Names and keys come from clients, so they are truncated to this length. */
const TEXT_BYTES_MAX = 256;

export type DenialEvent = Readonly<Record<'reason' | 'context' | 'object' | 'username', string>>;

interface Entry {
  /** The event as JSON. Unlike a slice, this copy does not keep a longer string alive. */
  readonly event: string;
  readonly id: number;
  readonly count: number;
  readonly createdMs: number;
  readonly updatedMs: number;
  readonly clientInfo: string;
}

export class DenialLog {
  /** The number of denials since startup, by reason. */
  readonly counts = { auth: 0, command: 0, database: 0, key: 0, channel: 0 };
  /** The newest first. */
  #entries: Entry[] = [];
  #nextId = 0;

  add(given: DenialEvent, clientInfo: string, nowMs: number, entriesMax: number): void {
    const event = JSON.stringify(
      Object.entries(given).map(([name, text]) => [name, text.slice(0, TEXT_BYTES_MAX)]),
    );
    const index = this.#entries
      .slice(0, GROUPED_ENTRIES)
      .findIndex((entry) => entry.event === event && nowMs - entry.updatedMs <= GROUPED_MS);
    const [equal] = index < 0 ? [] : this.#entries.splice(index, 1);
    const { id, count, createdMs } = equal ?? { id: this.#nextId, count: 0, createdMs: nowMs };
    if (equal === undefined) this.#nextId += 1;
    this.#entries.unshift({ event, id, count: count + 1, createdMs, updatedMs: nowMs, clientInfo });
    this.#entries.splice(entriesMax);
  }

  reset(): void {
    this.#entries = [];
  }

  newest(count: number, nowMs: number): MapReply[] {
    return this.#entries
      .slice(0, count)
      .map(
        (entry) =>
          new MapReply([
            ['count', entry.count],
            ...(JSON.parse(entry.event) as [string, string][]),
            ['age-seconds', new Double((nowMs - entry.updatedMs) / 1000)],
            ['client-info', entry.clientInfo],
            ['entry-id', entry.id],
            ['timestamp-created', entry.createdMs],
            ['timestamp-last-updated', entry.updatedMs],
          ]),
      );
  }
}
