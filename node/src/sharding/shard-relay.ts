/** While this replica leads a shard, it reads the pub/sub messages of all other shards by long polling. */
import { setTimeout as delay } from 'node:timers/promises';
import { LogThrottle } from '../../lib/logging/log-throttle.ts';
import { SHARDS_MAX } from '../../lib/sharding/layout.ts';
import type { Ownership } from '../../lib/sharding/ownership.ts';
import type { Observer } from '../events/replica-events.ts';
import { relayCursorOf } from '../kv/state/relay-cursors.ts';
import type { ReplicaApi } from '../replica/replica-api.ts';
import { MessageReader } from './message-reader.ts';
import type { PollingDirectory } from './polling-directory.ts';
import { type Cursor, cursorText, decodeBatch, type RelayedBatch } from './relayed-messages.ts';

/** An idle shard holds a request this long. The directory ends the request sooner if the replica fails. */
const WAIT_MS = 15_000;
/** The largest message needs time to arrive. */
const TIMEOUT_MS = 5_000;
/** The pauses bound the rate of requests that deliver nothing. */
const PAUSE_MS = { published: 0, idle: 20, failed: 100 } as const;

const BEGINNING: Cursor = { cluster: '', slot: 0, count: 0 };

export function relayMessages(replica: ReplicaApi, directory: PollingDirectory, observe: Observer): void {
  const relay = new ShardRelay(replica, directory, observe);
  directory.onChange(() => relay.review());
  relay.review();
}

class ShardRelay {
  readonly #replica: ReplicaApi;
  readonly #directory: PollingDirectory;
  readonly #observe: Observer;
  readonly #notices = new LogThrottle();
  readonly #running = new Set<number>();
  /** The shards that this replica should read now. */
  #wanted: readonly number[] = [];
  /** The target of a split reads its source from where it has replayed the handover. */
  #source: { readonly shard: number; readonly cursor: Cursor } | undefined;
  /** The cursors while this shard waits for its `join`, by the number of the other shard. */
  #beforeJoin: readonly string[] | undefined;
  /** Those of them that belong to the shards which it has joined. */
  #outdated = new Map<number, string | undefined>();

  constructor(replica: ReplicaApi, directory: PollingDirectory, observe: Observer) {
    this.#replica = replica;
    this.#directory = directory;
    this.#observe = observe;
  }

  review(): void {
    const { own, shards } = this.#directory;
    const { ownership = null, target = null } = own?.replication ?? {};
    if (ownership !== null && target !== null) {
      const cursor = { ...BEGINNING, slot: this.#replica.broker.logged.position().slot };
      this.#source = { shard: ownership.shard, cursor };
    }
    if (ownership !== null) this.#noteJoin(ownership);
    const isLeading = ownership !== null && target === null && this.#replica.status().role === 'leader';
    this.#wanted = shards
      .filter(({ report }) => isLeading && report?.replication.target === null)
      .map(({ shard }) => shard);
    for (const shard of this.#wanted)
      if (!this.#running.has(shard) && this.#mayRead(shard)) void this.#read(shard);
  }

  #noteJoin({ needsJoin, shards }: Ownership): void {
    const before = this.#beforeJoin;
    if (!needsJoin && before !== undefined)
      this.#outdated = new Map(shards.map(({ shard }) => [shard, before[shard]]));
    this.#beforeJoin = needsJoin
      ? Array.from({ length: SHARDS_MAX }, (_, shard) => relayCursorOf(this.#replica.definitions, shard))
      : undefined;
  }

  /** The directory has no link to this shard itself, and none at all once it is closed. */
  #mayRead(shard: number): boolean {
    return this.#wanted.includes(shard) && this.#directory.linkTo(shard) !== undefined;
  }

  async #read(shard: number): Promise<void> {
    const reader = new MessageReader({
      shard,
      first: this.#source?.shard === shard ? this.#source.cursor : BEGINNING,
      outdated: this.#outdated.get(shard),
      replica: this.#replica,
      fetch: (after) => this.#fetch(shard, after),
      lost: (reason) => {
        const text = `pub/sub messages of shard ${shard} may be lost, because ${reason}. The affected subscribers were disconnected. Check both shards with paxosctl shards status`;
        if (this.#notices.admits(text)) this.#observe({ kind: 'notice', name: 'shard-messages-lost', text });
      },
      failing: ({ message }) => {
        const text = `cannot read the pub/sub messages of shard ${shard} (${message}). Check its replicas with paxosctl shards status`;
        if (this.#notices.admits(String(shard)))
          this.#observe({ kind: 'notice', name: 'shard-unreachable', text });
      },
    });
    this.#running.add(shard);
    while (this.#mayRead(shard)) await delay(PAUSE_MS[await reader.step()], undefined, { ref: false });
    this.#running.delete(shard);
  }

  async #fetch(shard: number, after: Cursor): Promise<RelayedBatch> {
    const { own } = this.#directory;
    const events = own?.replication.ownership?.shard === 0;
    const path = `/v1/shard/messages?cursor=${cursorText(after)}&events=${events}&waitMs=${WAIT_MS}`;
    const link = this.#directory.linkTo(shard);
    if (link === undefined) throw new Error('its address is not known');
    return decodeBatch((await link.send({ path, timeoutMs: WAIT_MS + TIMEOUT_MS })).body);
  }
}
