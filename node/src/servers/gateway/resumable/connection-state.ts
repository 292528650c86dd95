/**
 * The state of a connection that its gateway keeps for a resumption. It is untrusted when it comes back, so
 * restoring it grants nothing that the client could not get by sending commands.
 */
import { containsSlot } from '../../../../lib/sharding/ownership.ts';
import type { StateFields } from '../../../../lib/gateway-protocol/shard-rules.ts';
import { usersOf } from '../../../kv/acl/users.ts';
import { databaseCountOf } from '../../../kv/state/settings.ts';
import { isSavedSubscriptions, type SavedSubscriptions } from '../../../pubsub/saved-subscriptions.ts';
import { keySlot } from '../../../../lib/redis/key-slot.ts';
import { OK } from '../../../../lib/redis/reply.ts';
import { isWholeNumber } from '../../../../lib/whole-number.ts';
import type { Client, ReplyMode } from '../../resp/client/client.ts';
import type { TrackingMode } from '../../resp/client/push-modes.ts';
import { isSyncOptions, type SyncOptions } from '../../resp/client/sync-options.ts';
import { refuseName } from '../../resp/commands/client-name.ts';
import type { Caller } from '../../resp/client/caller.ts';
import { commandEntry } from '../../resp/commands/command-table.ts';
import { selectAtOnce } from '../../resp/commands/select-command.ts';
import type { Transaction } from '../../resp/commands/transaction/transaction.ts';
import {
  fitsSavedState,
  type KeyWatch,
  UNKNOWN_REVISION,
} from '../../resp/commands/transaction/watched-keys.ts';
import type { Protocol } from '../../resp/wire/client-reply.ts';

/** What the requests up to some position have done to their connection. */
export interface ConnectionState {
  /** Null if the client has not authenticated. */
  readonly user: string | null;
  readonly password: string | null;
  readonly protocol: Protocol;
  readonly database: number;
  readonly name: string;
  readonly libraryName: string;
  readonly libraryVersion: string;
  readonly replyMode: ReplyMode;
  readonly readOnly: boolean;
  readonly syncOptions: SyncOptions | undefined;
  /** The options of `CLIENT TRACKING ON`, or null if tracking is off. */
  readonly tracking: readonly string[] | null;
  /** `CLIENT CACHING` applies to the next command. */
  readonly isCachingException: boolean;
  readonly isWatching: boolean;
  /** See `WatchedKeys.saved`. Without them, the watches of a client that `isWatching` are lost in a move. */
  readonly watches: readonly KeyWatch[] | undefined;
  /** A command of the open transaction was refused. */
  readonly isTransactionFailed: boolean;
  readonly isResumable: boolean;
}

/** What the replica has chosen for an unanswered request, such as the ids that `$` stands for in `XREAD`. */
export type Choice = readonly [position: number, words: readonly string[]];

export interface SavedState extends ConnectionState, StateFields {
  /** Null if there is no session, so that no unanswered request has entered the log. */
  readonly sessionId: number | null;
  readonly choices: readonly Choice[];
  readonly subscriptions: SavedSubscriptions | null;
}

export function captureState(client: Client, transaction: Transaction): ConnectionState {
  const { tracking } = client;
  const { saved } = transaction.watches;
  return {
    user: client.authenticated ? client.login.user : null,
    password: client.password ?? null,
    protocol: client.protocol,
    database: client.database,
    name: client.name,
    libraryName: client.libraryName,
    libraryVersion: client.libraryVersion,
    replyMode: client.replyMode,
    readOnly: client.readOnly,
    syncOptions: client.syncOptions,
    tracking: tracking === undefined ? null : trackingWords(tracking),
    isCachingException: tracking?.isException === true,
    isWatching: transaction.isWatching,
    watches: saved?.length === 0 ? undefined : saved,
    isTransactionFailed: transaction.isFailed,
    isResumable: client.endMonitor === undefined,
  };
}

/** Most transactions change nothing, and comparing is cheaper than encoding. Lists count as different. */
export function isSameState(one: ConnectionState, other: ConnectionState): boolean {
  let name: keyof ConnectionState;
  for (name in one) if (one[name] !== other[name]) return false;
  return true;
}

function trackingWords({ options: { mode, noLoop, redirect }, prefixes }: TrackingMode): string[] {
  return [
    ...(mode === 'default' ? [] : [mode]),
    ...(noLoop ? ['noloop'] : []),
    ...(redirect === 0 ? [] : ['redirect', String(redirect)]),
    // The empty prefix is the default, and covers all others.
    ...(prefixes.includes('') ? [] : prefixes.flatMap((prefix) => ['prefix', prefix])),
  ];
}

/** Whether the client would notice a move. */
export function isPinned({ isWatching, tracking, isResumable }: ConnectionState): boolean {
  return isWatching || tracking !== null || !isResumable;
}

/** Restores everything after the login and before the subscriptions. Returns the reason if it cannot. */
export function restoreState(
  caller: Caller,
  transaction: Transaction,
  state: SavedState,
): string | undefined {
  restoreWatches(caller, transaction, state);
  return restoreModes(caller, state) ?? restoreTracking(caller, state);
}

/**
 * Revisions are the same on all replicas. They are valid at whichever shard serves the key, because a new shard
 * has replayed the history of its hash slots. Any other shard redirects the transaction.
 */
export function restoreWatches(caller: Caller, transaction: Transaction, state: ConnectionState): void {
  if (!state.isWatching) return;
  const { replica, sharding } = caller.server;
  const ownership = sharding?.replication.ownership ?? null;
  const isServed = (key: string, database: number): boolean =>
    ownership === null ||
    (database === 0 ? containsSlot(ownership.slots, keySlot(key)) : ownership.shard === 0);
  transaction.watches.restore(
    state.watches,
    ([key, database, , storeRevision]) =>
      // A restore of data directories may have taken the store back, and its revisions are then issued again.
      (storeRevision <= replica.appliedRevision || !isServed(key, database)) &&
      database < databaseCountOf(replica.definitions) &&
      mayRun(caller, 'watch', [key], database),
  );
}

/** Restores what may change while a stream is parked. Returns the reason if it cannot. */
export function restoreModes(caller: Caller, state: ConnectionState): string | undefined {
  const { client } = caller;
  client.protocol = state.protocol;
  client.name = state.name;
  client.libraryName = state.libraryName;
  client.libraryVersion = state.libraryVersion;
  client.replyMode = state.replyMode;
  client.readOnly = state.readOnly;
  client.syncOptions = state.syncOptions;
  client.database = 0;
  if (client.tracking !== undefined) client.tracking.isException = state.isCachingException;
  const database = String(state.database);
  if (
    state.database !== 0 &&
    !(mayRun(caller, 'select', [database]) && selectAtOnce(caller, database) === OK)
  )
    return `the client can no longer select database ${database}`;
  return undefined;
}

function restoreTracking(caller: Caller, state: ConnectionState): string | undefined {
  if (state.tracking === null) return undefined;
  const args = ['tracking', 'on', ...state.tracking];
  if (mayRun(caller, 'client', args)) commandEntry('client')?.run?.(caller, args);
  const { tracking } = caller.client;
  if (tracking === undefined) return 'the client may no longer track keys, or its REDIRECT target is gone';
  tracking.isException = state.isCachingException;
  tracking.invalidate(null);
  return undefined;
}

export function mayRun(
  { client, server }: Caller,
  name: string,
  args: readonly string[],
  database = 0,
): boolean {
  const request = { name, args, database };
  return client.authenticated && usersOf(server.replica).denialOf(client.login, [request]) === undefined;
}

const isBoolean = (value: unknown): boolean => typeof value === 'boolean';
const isText = (value: unknown): value is string =>
  typeof value === 'string' && !/[\u0100-\uffff]/.test(value);
const isWords = (value: unknown): boolean => Array.isArray(value) && value.every(isText);
const isName = (value: unknown): boolean => isText(value) && refuseName('', value) === undefined;
const isChoice = (value: unknown): boolean =>
  Array.isArray(value) && value.length === 2 && Number.isSafeInteger(value[0]) && isWords(value[1]);

const isKeyWatch = (value: unknown): value is KeyWatch =>
  Array.isArray(value) &&
  value.length === 4 &&
  isText(value[0]) &&
  isWholeNumber(value[1]) &&
  (value[2] === UNKNOWN_REVISION ? value[3] === UNKNOWN_REVISION : value.slice(2).every(isWholeNumber));

const FIELD_CHECKS: Readonly<Record<keyof SavedState, (value: unknown) => boolean>> = {
  user: (value) => value === null || isText(value),
  password: (value) => value === null || isText(value),
  protocol: (value) => value === 2 || value === 3,
  database: Number.isSafeInteger,
  name: isName,
  libraryName: isName,
  libraryVersion: isName,
  replyMode: (value) => value === 'on' || value === 'off' || value === 'skipNext',
  readOnly: isBoolean,
  syncOptions: (value) => value === undefined || isSyncOptions(value),
  tracking: (value) => value === null || isWords(value),
  isCachingException: isBoolean,
  isWatching: isBoolean,
  watches: (value) =>
    value === undefined ||
    (Array.isArray(value) && value.length > 0 && value.every(isKeyWatch) && fitsSavedState(value)),
  isTransactionFailed: isBoolean,
  isResumable: (value) => value === true,
  isAnchored: (value) => value === undefined || value === true,
  anchoredChannels: (value) => value === undefined || Number.isSafeInteger(value),
  sessionId: (value) => value === null || isWholeNumber(value),
  choices: (value) => Array.isArray(value) && value.every(isChoice),
  subscriptions: (value) => value === null || isSavedSubscriptions(value),
};

export function encodeState(state: SavedState): string {
  return JSON.stringify(state);
}

/** Returns the problem if the text is invalid. It quotes no value, because the state holds a password. */
export function decodeState(text: string): SavedState | string {
  let fields: Record<string, unknown> | null;
  try {
    fields = JSON.parse(text) as typeof fields;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    return 'the state of the connection is not valid JSON';
  }
  const known: Record<string, unknown> = {};
  for (const [name, isValid] of Object.entries(FIELD_CHECKS)) {
    known[name] = fields?.[name];
    if (!isValid(known[name])) return `the state of the connection has an invalid field '${name}'`;
  }
  return known as unknown as SavedState;
}
