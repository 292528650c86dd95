/**
 * Counts the requests of one connection that a sharded cluster refuses, divides or slows down. It also runs
 * in a cluster without shards, to show whether the applications are ready. A command with one key is not
 * hashed unless it is part of a transaction or of a long pipeline.
 */
import { SUBSCRIBE_COMMANDS } from '../../kv/acl/other-commands.ts';
import { SCRIPT_NAMES } from '../../kv/commands/client-commands.ts';
import { sha1 } from '../../kv/scripts/compiled-chunks.ts';
import { CROSS_DATABASE, CROSS_SLOT } from '../../kv/sharding/refusals.ts';
import { dividesCommands, keepsAtomicity, ordersBySlot } from '../../kv/state/settings.ts';
import { runsScript } from '../../kv/wrappers/internal-codes.ts';
import { setsValues } from '../../../lib/gateway-protocol/command-route.ts';
import { DIVIDED_COMMANDS, mergeOf } from '../../../lib/gateway-protocol/shard-rules.ts';
import { keySlot } from '../../../lib/redis/key-slot.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import { Failure, type Outcome } from '../../replica/replica-api.ts';
import { SHARED_COMMANDS } from '../../sharding/shared-commands.ts';
import type { Client } from '../resp/client/client.ts';
import type { CommandEntry } from '../resp/commands/command-entry.ts';
import type { ConnectionParts } from '../resp/dispatch/connection-parts.ts';
import type { PendingRequest } from '../resp/output/reply-queue.ts';
import { ClientFindings } from './client-findings.ts';
import { type Cause, specialCauseOf } from './finding-causes.ts';
import { innerRequestOf } from './inner-request.ts';
import { PipelineRun } from './pipeline-run.ts';
import type { RefusalCounts } from './refusal-counts.ts';
import { currentDatabase, type Place, placeOf, subscribesToShardedEvents } from './request-place.ts';

const ONCE = 'pxkv.once';
const MAY_RUN_SCRIPTS: ReadonlySet<string> = new Set([...SCRIPT_NAMES, 'exec', ONCE]);
const MAY_CHANGE_SENDER: ReadonlySet<string> = new Set([
  'auth',
  'hello',
  'reset',
  'client|setname',
  'client|setinfo',
]);

export class ShardReadinessCounter {
  readonly #parts: ConnectionParts;
  readonly #client: Client;
  readonly #transaction: ConnectionParts['transaction'];
  readonly #findings: ClientFindings;
  /** The clients of the Redis port are behind a gateway, or will be once the cluster is sharded. */
  readonly #isRedisPort: boolean;
  /** Whether the connection may not use database 0 in a sharded cluster. */
  readonly #mustMove: boolean;
  /** Undefined for a cluster client, which pipelines to each shard separately. */
  readonly #pipeline: PipelineRun | undefined;
  /** Where the watched and queued keys belong. */
  #transactionPlace: number | 'otherDatabase' | 'several' | undefined;
  #hasSentScript = false;

  constructor(parts: ConnectionParts, counts: RefusalCounts) {
    const { connection, server, transaction } = parts;
    this.#parts = parts;
    this.#client = connection.client;
    this.#transaction = transaction;
    this.#findings = new ClientFindings(this.#client, server.mode, counts);
    this.#isRedisPort = server.mode === 'plain';
    this.#mustMove = this.#isRedisPort && !this.#client.isResumable;
    this.#pipeline = this.#isRedisPort ? new PipelineRun(parts) : undefined;
  }

  /** Must be called once for each request, before it takes effect. */
  note(entry: CommandEntry, args: readonly string[]): void {
    this.#pipeline?.advance();
    if (entry.reach !== 'key' || this.#transaction.open) this.#examine(entry, args);
    else if (this.#client.database === 0) this.#noteKey(entry, args[0] as string);
  }

  /** Like `note`, for a request whose place is known. */
  notePlaced(entry: CommandEntry, args: readonly string[], own: Place): void {
    this.#pipeline?.advance();
    this.#hasSentScript ||= isScript(entry);
    this.#notePlaced(entry, args, own);
  }

  /** Must be called while the replica answers a request, to learn what its scripts have done. */
  noteOutcome({ name }: PendingRequest, outcome: Outcome): void {
    if (!this.#hasSentScript || outcome instanceof Failure || !MAY_RUN_SCRIPTS.has(name)) return;
    const finding = this.#parts.server.replica.takeScriptFinding();
    if (finding === undefined) return;
    const { refusal, script, call } = finding;
    this.#findings.add(
      specialCauseOf(refusal) ?? 'scriptSlots',
      name,
      shownScript(script),
      call.toLowerCase(),
    );
  }

  #examine(entry: CommandEntry, args: readonly string[]): void {
    const inner = innerRequestOf(entry, args);
    if (inner !== undefined) return this.#examine(...inner);
    this.#hasSentScript ||= isScript(entry);
    const database = currentDatabase(this.#parts);
    const key = onlyKeyOf(entry, args);
    const isCompared = this.#transaction.open && this.#transactionPlace !== 'several';
    if (key === undefined || isCompared) this.#notePlaced(entry, args, placeOf(entry, args, database));
    else if (database === 0) this.#noteKey(entry, key);
  }

  #noteKey(entry: CommandEntry, key: string): void {
    if (this.#mustMove) this.#findings.addUseOfRedisPort();
    if (this.#pipeline?.needsSlot === true) this.#noteSlot(entry, keySlot(key));
  }

  #noteSlot({ name }: CommandEntry, slot: number): void {
    const { replica, sharding } = this.#parts.server;
    // The parts of a command that a gateway has divided look like a pipeline.
    if (this.#pipeline === undefined || (sharding?.isSharded === true && isPart(name))) return;
    if (this.#pipeline.noteSlot(slot) && !ordersBySlot(replica.definitions))
      this.#findings.add('pipeline', name);
  }

  #notePlaced(entry: CommandEntry, args: readonly string[], own: Place): void {
    const { open, isWatching } = this.#transaction;
    if (!open && !isWatching) this.#transactionPlace = undefined;
    const place = open || entry.transaction === 'watch' ? this.#addToTransaction(own) : own;
    if (place instanceof ErrorReply) return this.#noteConflict(entry, args, place);
    const usesShards =
      (place !== undefined && place !== 'otherDatabase') || subscribesToShardedEvents(entry, args);
    if (usesShards && this.#mustMove) this.#findings.addUseOfRedisPort();
    if (typeof place === 'number') this.#noteSlot(entry, place);
    else if (open && SHARED_COMMANDS.has(this.#client.lastCommand)) this.#add('allKeys', entry, args);
    else if (this.#isRedisPort) this.#noteKeyless(entry, args, usesShards);
    if (MAY_CHANGE_SENDER.has(this.#client.lastCommand)) this.#findings.forgetSender();
  }

  /** A gateway cannot take a command to all shards from within a transaction or `PXKV.ONCE`. */
  #noteKeyless(entry: CommandEntry, args: readonly string[], usesShards: boolean): void {
    if (entry.name === 'sync') return this.#findings.add('sync', entry.name);
    if (!this.#isWrapped(entry) || (this.#mustMove && !usesShards)) return;
    const { lastCommand } = this.#client;
    const name = lastCommand === ONCE ? entry.name : lastCommand;
    const database = currentDatabase(this.#parts);
    if (
      (name === 'scan' && database === 0) ||
      SUBSCRIBE_COMMANDS.has(name) ||
      mergeOf(name, database) !== undefined
    )
      this.#add('allKeys', entry, args);
  }

  #noteConflict(entry: CommandEntry, args: readonly string[], conflict: ErrorReply): void {
    const { replica } = this.#parts.server;
    const isAlone = this.#isRedisPort && conflict === CROSS_SLOT && !this.#isWrapped(entry);
    const isDivided = isAlone && DIVIDED_COMMANDS.has(entry.name) && dividesCommands(replica.definitions);
    if (isDivided && setsValues(DIVIDED_COMMANDS.get(entry.name)) && keepsAtomicity(replica.definitions))
      return this.#add('dividedValues', entry, args);
    // A gateway also subscribes to the channels of each hash slot separately.
    if (!isDivided && !(isAlone && entry.name === 'ssubscribe'))
      return this.#add(specialCauseOf(conflict) ?? 'slots', entry, args);
    if (isDivided) this.#add('divided', entry, args);
    if (this.#mustMove) this.#findings.addUseOfRedisPort();
  }

  #isWrapped({ unqueued }: CommandEntry): boolean {
    return (this.#transaction.open && !unqueued) || this.#client.lastCommand === ONCE;
  }

  #add(cause: Cause, entry: CommandEntry, args: readonly string[]): void {
    const script = scriptOf(entry, args);
    if (!this.#isWrapped(entry)) this.#findings.add(cause, entry.name, script);
    else this.#findings.add(cause, this.#transaction.open ? 'exec' : ONCE, script, entry.name);
  }

  /** Returns an error for the first command that belongs elsewhere than the earlier ones. */
  #addToTransaction(place: Place): Place {
    if (typeof place !== 'number' && place !== 'otherDatabase') return place;
    const earlier = (this.#transactionPlace ??= place);
    if (earlier === place || earlier === 'several') return place;
    this.#transactionPlace = 'several';
    return earlier === 'otherDatabase' || place === 'otherDatabase' ? CROSS_DATABASE : CROSS_SLOT;
  }
}

function isPart(name: string): boolean {
  return DIVIDED_COMMANDS.has(name) || name === 'pxkv.revision';
}

function isScript({ data }: CommandEntry): boolean {
  return data !== undefined && runsScript(data.code);
}

/** Returns the key of a request that evidently names exactly one. */
function onlyKeyOf(entry: CommandEntry, args: readonly string[]): string | undefined {
  if (entry.reach === 'key' || (args.length === 1 && entry.data?.keys.first === 1)) return args[0];
  return args[1] === '1' && isScript(entry) ? args[2] : undefined;
}

function scriptOf(entry: CommandEntry, [first = '']: readonly string[]): string {
  if (!isScript(entry)) return '';
  return entry.name === 'eval' || entry.name === 'eval_ro' ? sha1(first) : shownScript(first);
}

/** Any other text names no script or function, and might be a value. */
function shownScript(name: string): string {
  return /^\w{1,100}$/.test(name) ? name : '';
}
