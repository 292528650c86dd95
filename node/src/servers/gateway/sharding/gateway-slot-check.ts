/**
 * Checks a gateway's choice of the shard for each request of one stream, and sends the connection elsewhere
 * if it was wrong. See docs/internals/gateway.md.
 */
import { containsSlot, type Ownership } from '../../../../lib/sharding/ownership.ts';
import { setsValues } from '../../../../lib/gateway-protocol/command-route.ts';
import { DIVIDED_COMMANDS, mergeOf, shardOfCursor } from '../../../../lib/gateway-protocol/shard-rules.ts';
import { SUBSCRIBE_COMMANDS } from '../../../kv/acl/other-commands.ts';
import { CROSS_SLOT, NotOwned, SPLIT_PENDING } from '../../../kv/sharding/refusals.ts';
import { keepsAtomicity } from '../../../kv/state/settings.ts';
import { keySlot } from '../../../../lib/redis/key-slot.ts';
import { ErrorReply, type Reply } from '../../../../lib/redis/reply.ts';
import type { Outcome } from '../../../replica/replica-api.ts';
import { isLogged, type PendingRequest } from '../../resp/output/reply-queue.ts';
import type { CommandEntry } from '../../resp/commands/command-entry.ts';
import { NO_CHANNELS } from '../../resp/commands/pubsub-commands.ts';
import { fullName } from '../../resp/commands/connection-command.ts';
import type { ConnectionParts } from '../../resp/dispatch/connection-parts.ts';
import type { CheckedArguments, SlotCheck } from '../../resp/dispatch/request-hooks.ts';
import type { ClientReply } from '../../resp/wire/client-reply.ts';
import type { RefusalCounts } from '../../sharding/refusal-counts.ts';
import { ShardReadinessCounter } from '../../sharding/shard-readiness-counter.ts';
import type { GatewayStream } from '../link/gateway-stream.ts';
import { withClusterCursor, withOwnCursor } from './scan-cursors.ts';
import { ScriptFetcher } from './script-fetcher.ts';

/** How far the stream has come. `ResumableConnection` explains positions. */
export interface StreamProgress {
  /** The position before the current request. */
  readonly previousPosition: number;
  /** The gateway has the replies up to this position. */
  readonly confirmedPosition: number;
  /** Whether this shard has executed the current request or a later one, on an earlier stream. */
  readonly isExecutedHere: boolean;
}

const SPLITTING = 'a split of this shard has not finished';
const UNDIVIDED_VALUES = new ErrorReply(
  `${CROSS_SLOT.message}: give them one hash tag, or set cross-slot-commands to divide if the command need not be atomic`,
);
const INVALID_CURSOR = new ErrorReply('ERR invalid cursor');

export class GatewaySlotCheck implements SlotCheck {
  /** The gateway sends a request again itself. */
  readonly mayResend = false;
  readonly #stream: GatewayStream;
  readonly #parts: ConnectionParts;
  readonly #progress: StreamProgress;
  readonly #readiness: ShardReadinessCounter;
  readonly #scripts: ScriptFetcher;
  /** The first request that belongs to another shard follows the position `after`. */
  #redirection: { readonly after: number; readonly slot: number } | undefined;
  #watchedSlot: number | undefined;
  /** Set if the client has given up, so that a request which has not run must not run here. */
  #isAbandoned: boolean;

  constructor(
    stream: GatewayStream,
    parts: ConnectionParts,
    progress: StreamProgress,
    counts: RefusalCounts,
  ) {
    this.#stream = stream;
    this.#isAbandoned = stream.opening.isAbandoned === true;
    this.#parts = parts;
    this.#progress = progress;
    this.#readiness = new ShardReadinessCounter(parts, counts);
    this.#scripts = new ScriptFetcher(parts);
  }

  /** Null unless the cluster is sharded. */
  get ownership(): Ownership | null {
    return this.#parts.server.sharding?.replication.ownership ?? null;
  }

  /** A request that this shard has executed is never redirected, because only this shard has its reply. */
  check(entry: CommandEntry, args: readonly string[]): CheckedArguments {
    if (this.#isAbandoned && this.disown()) {
      this.#parts.wait.begin('shard');
      return 'later';
    }
    const ownership = this.#parts.server.sharding?.isSharded === true ? this.ownership : null;
    const checked =
      ownership === null || this.#progress.isExecutedHere
        ? args
        : this.#checkNew(fullName(entry, args), args, ownership);
    if (checked !== 'later') this.#readiness.note(entry, args);
    return checked;
  }

  disown(): boolean {
    if (this.#progress.isExecutedHere) return false;
    this.#isAbandoned = true;
    this.#redirect(this.#progress.previousPosition, 0);
    return true;
  }

  #checkNew(name: string, args: readonly string[], ownership: Ownership): CheckedArguments {
    const previous = this.#progress.previousPosition;
    if (this.#redirection === undefined) {
      const prepared = this.#judge(name, args, previous, ownership);
      if (!(prepared instanceof NotOwned)) return prepared;
      // The transaction has come here for one of its keys, so going back for another would never end.
      if (previous < this.#progress.confirmedPosition) return CROSS_SLOT;
      this.#redirect(previous, prepared.slot);
    }
    this.#parts.wait.begin('shard');
    return 'later';
  }

  review(request: PendingRequest, outcome: Outcome): Outcome | undefined {
    this.#readiness.noteOutcome(request, outcome);
    const { ownership } = this;
    if (ownership === null) return outcome;
    const { command, database, route, previousPosition } = request;
    if (outcome === SPLIT_PENDING) this.#parts.connection.interrupt(SPLITTING);
    else if (outcome instanceof NotOwned) this.#redirect(previousPosition, outcome.slot);
    else if (outcome === CROSS_SLOT && this.#stream.isUnrouted && DIVIDED_COMMANDS.has(command))
      this.#redirect(previousPosition, 0);
    // A replica that was behind may have dispatched the read before it knew of any shards.
    else if (!isLogged(route) && this.#lacksVisit(command, database, previousPosition))
      this.#redirect(previousPosition, 0);
    else if (outcome === CROSS_SLOT && setsValues(DIVIDED_COMMANDS.get(command)) && this.#keepsAtomicity())
      return UNDIVIDED_VALUES;
    else if (command === 'scan' && database === 0 && Array.isArray(outcome))
      return this.#awaitsSplit() ? undefined : withClusterCursor(outcome as readonly Reply[], ownership);
    else return outcome;
    return undefined;
  }

  /** The gateway takes the change to the other shards itself. */
  completeChange(_args: readonly string[], reply: ClientReply): ClientReply {
    return reply;
  }

  /**
   * Tells the gateway where a command for all shards continues. `executedThrough` was the last hash slot when
   * a logged request ran: a shard that was split off since then has inherited its effect. Any other reply
   * covers at least the present range.
   */
  endVisit(executedThrough: number | undefined): void {
    const { ownership } = this;
    if (ownership !== null && !this.#awaitsSplit())
      this.#stream.covered(executedThrough ?? ownership.slots.last);
  }

  /** A redirection waits until the gateway has all earlier replies, because only this shard keeps them. */
  redirectIfDue(): void {
    if (this.#redirection === undefined || this.#progress.confirmedPosition < this.#redirection.after) return;
    this.#stream.redirect(this.#redirection.slot);
    this.#parts.connection.kill();
  }

  #redirect(after: number, slot: number): void {
    if (this.#redirection === undefined || after < this.#redirection.after)
      this.#redirection = { after, slot };
    this.redirectIfDue();
  }

  /** Has the gateway repeat the request if it is not yet known which shard gets a range. */
  #awaitsSplit(): boolean {
    const isPending = this.#parts.server.sharding?.replication.isSplitPending === true;
    if (isPending) this.#parts.connection.interrupt(SPLITTING);
    return isPending;
  }

  #keepsAtomicity(): boolean {
    return keepsAtomicity(this.#parts.server.replica.definitions);
  }

  #lacksVisit(command: string, database: number, previous: number): boolean {
    return mergeOf(command, database) !== undefined && this.#stream.visitAfter !== previous;
  }

  /** The state machine checks the keys, so this covers only what it cannot see. */
  #judge(name: string, args: readonly string[], previous: number, ownership: Ownership): CheckedArguments {
    const { transaction, connection } = this.#parts;
    const isOnce = name === 'pxkv.once';
    const command = isOnce ? (args[2] as string).toLowerCase() : name;
    const own = isOnce ? args.slice(3) : args;
    const database = transaction.selected ?? connection.client.database;
    const isScan = command === 'scan' && database === 0;
    const usesSubscriptions =
      SUBSCRIBE_COMMANDS.has(command) ||
      (command === 'sunsubscribe' && connection.client.shardChannelsElsewhere > 0);
    if (
      (isOnce || transaction.open) &&
      (isScan || usesSubscriptions || mergeOf(command, database) !== undefined)
    )
      return new ErrorReply(
        `CROSSSLOT '${command}' may need other shards: send it outside of ${isOnce ? 'PXKV.ONCE' : 'MULTI'}`,
      );
    if (this.#lacksVisit(command, database, previous)) return new NotOwned(0);
    if (previous === this.#stream.visitAfter && this.#awaitsSplit()) return 'later';
    if (this.#scripts.holds(command, own)) return 'later';
    if (isScan) return prepareScan(args, ownership);
    if (previous === this.#stream.visitAfter && (command === 'ssubscribe' || command === 'sunsubscribe'))
      return this.#ownChannels(args, ownership);
    return this.#refusalOf(command, own, ownership) ?? args;
  }

  #refusalOf(command: string, args: readonly string[], ownership: Ownership): ErrorReply | undefined {
    switch (command) {
      case 'subscribe':
      case 'psubscribe':
        return this.#refuseSubscription([0], ownership);
      case 'ssubscribe':
        return this.#refuseSubscription(args.map(keySlot), ownership);
      case 'sunsubscribe':
      case 'reset':
        return this.#refuseUnsubscription(args, ownership);
      case 'spublish': {
        const slot = keySlot(args[0] ?? '');
        return containsSlot(ownership.slots, slot) ? undefined : new NotOwned(slot);
      }
      case 'watch':
        return this.#refuseWatch(keySlot(args[0] ?? ''));
      case 'client|tracking':
        return ownership.shard !== 0 && hasRedirect(args) ? new NotOwned(0) : undefined;
      default:
        return undefined;
    }
  }

  /** In a fan-out, each shard takes its part of the named channels, or of all the client's channels. */
  #ownChannels(names: readonly string[], { slots }: Ownership): readonly string[] {
    const named =
      names.length > 0 ? names : [...(this.#parts.connection.client.subscriber?.names('shard') ?? [])];
    const own = named.filter((name) => containsSlot(slots, keySlot(name)));
    return own.length > 0 ? own : NO_CHANNELS;
  }

  #refuseSubscription(
    [slot = 0, ...others]: readonly number[],
    { slots }: Ownership,
  ): ErrorReply | undefined {
    if (others.some((other) => other !== slot)) return this.#stream.isUnrouted ? new NotOwned(0) : CROSS_SLOT;
    return containsSlot(slots, slot) ? undefined : new NotOwned(slot);
  }

  /** The request may have been sent before a split moved some of the channels that it ends. */
  #refuseUnsubscription(names: readonly string[], { slots }: Ownership): NotOwned | undefined {
    const { connection, transaction } = this.#parts;
    if (transaction.open) return undefined;
    if (names.length === 0) return connection.client.shardChannelsElsewhere > 0 ? new NotOwned(0) : undefined;
    const foreign = names.map(keySlot).find((slot) => !containsSlot(slots, slot));
    return foreign === undefined ? undefined : new NotOwned(foreign);
  }

  /** A redirection would lose the earlier watches, and the client would repeat its transaction forever. */
  #refuseWatch(slot: number): ErrorReply | undefined {
    const { transaction, connection } = this.#parts;
    if (transaction.watchedKeys === 0 && !transaction.awaitsWatch) this.#watchedSlot = undefined;
    if (connection.client.database !== 0 || transaction.open) return undefined;
    this.#watchedSlot ??= slot;
    return slot === this.#watchedSlot ? undefined : CROSS_SLOT;
  }
}

/** The target of a `REDIRECT` is a client of shard 0. */
function hasRedirect(args: readonly string[]): boolean {
  return args.some((word, at) => /^redirect$/i.test(word) && !/^prefix$/i.test(args[at - 1] ?? ''));
}

function prepareScan(args: readonly string[], ownership: Ownership): CheckedArguments {
  const wanted = shardOfCursor(args[0]);
  if (wanted === ownership.shard) return withOwnCursor(args, ownership);
  const known = ownership.shards.find(({ shard }) => shard === wanted);
  return known === undefined ? INVALID_CURSOR : new NotOwned(known.firstSlot);
}
