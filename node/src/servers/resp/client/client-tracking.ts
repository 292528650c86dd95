/** Client-side caching of one connection: which of its reads are tracked, and where its invalidations go. */
import { commandByName } from '../../../kv/execution/registry.ts';
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import type { Broker } from '../../../pubsub/broker.ts';
import type { Cache } from '../../../pubsub/tracking-table.ts';
import { Failure, type Outcome } from '../../../replica/replica-api.ts';
import { pushInvalidation } from './client-subscriber.ts';
import { maySeeKeysOf } from './database-access.ts';
import type { Caller } from './caller.ts';
import { encodePush } from '../wire/encoder.ts';
import type { TrackingMode, TrackingOptions } from './push-modes.ts';
import type { PendingRequest } from '../output/reply-queue.ts';
import { keysRead, readsWithin, runsCommands } from './tracked-reads.ts';

export class ClientTracking implements Cache, TrackingMode {
  options: TrackingOptions = { mode: 'default', noLoop: false, redirect: 0 };
  /** `CLIENT CACHING` has made the next command or transaction an exception to `OPTIN` or `OPTOUT`. */
  isException = false;
  isRedirectBroken = false;
  readonly #caller: Caller;
  readonly #broker: Broker;
  /** The keys of tracked requests that are in flight, by request token. */
  readonly #reads = new Map<number, readonly string[]>();
  #isRedirectRemote = false;
  /** Whether the client may cache the reply to the current request. Undefined before the first request. */
  #isWanted: boolean | undefined;
  /**
   * True if the open transaction contains a `CLIENT` command. That command runs too late to select among the
   * reads, so all of them are tracked.
   */
  #isChangeQueued = false;

  constructor(caller: Caller) {
    this.#caller = caller;
    this.#broker = caller.server.replica.broker;
  }

  get prefixes(): readonly string[] {
    return this.#broker.tracking.prefixesOf(this);
  }

  /** `prefixes` are added to the prefixes that are already tracked. */
  configure(options: TrackingOptions, prefixes: readonly string[]): void {
    this.options = options;
    this.isRedirectBroken = false;
    this.isException = false;
    this.#isRedirectRemote = options.redirect !== 0 && !this.#caller.server.clients.has(options.redirect);
    if (this.#caller.client.forwardInvalidation === undefined)
      this.#caller.server.clients.get(options.redirect)?.forbidResumption();
    this.#broker.tracking.open(this, prefixes);
  }

  end(): void {
    this.#broker.tracking.close(this);
    this.#caller.client.tracking = undefined;
  }

  /** Called for each request of the connection, in order. */
  opened({ token, name, route }: PendingRequest, args: readonly string[], isInTransaction: boolean): void {
    this.#isWanted = this.#isChangeQueued || (this.options.mode === 'optin') === this.isException;
    this.#isChangeQueued = isInTransaction && (this.#isChangeQueued || name === 'client');
    if (name !== 'client' && !isInTransaction) this.isException = false;
    if (route === 'server' || !this.#isWanted) return;
    const command = commandByName(name.toUpperCase());
    this.#reads.set(token, keysRead(command, args));
  }

  /**
   * Called synchronously after the replica has executed the request and its reply has been queued. A request
   * that was unblocked or has failed may instead be answered during another client's command.
   */
  answered({ token, name }: PendingRequest, outcome: Outcome, wasUnblocked: boolean): void {
    const { tracking, effects } = this.#broker;
    const hasRun = !wasUnblocked && !(outcome instanceof Failure);
    if (this.options.noLoop && hasRun && effects.some((effect) => 'key' in effect)) tracking.author = this;
    // A transaction has enabled tracking, but its reads were not tracked.
    if (this.#isWanted === undefined) this.invalidate(null);
    const keys = this.#reads.get(token);
    if (keys === undefined) return;
    this.#reads.delete(token);
    this.#remember(name, keys, outcome);
  }

  /** Like `answered`, for a stale read that was answered immediately. */
  answeredAtOnce(name: string, args: readonly string[], outcome: Outcome): void {
    if (this.#isWanted === true)
      this.#remember(name, keysRead(commandByName(name.toUpperCase()), args), outcome);
  }

  maySeeKeysOf(database: number): boolean {
    return maySeeKeysOf(this.#caller.server.replica, this.#caller.client, database);
  }

  invalidate(keys: readonly string[] | null): void {
    const { client, connection, server } = this.#caller;
    const { redirect } = this.options;
    if (redirect === 0) {
      if (client.protocol === 3) pushInvalidation(connection, keys);
    } else if (client.forwardInvalidation !== undefined) client.forwardInvalidation(keys);
    else if (this.#isRedirectRemote) {
      if (this.isRedirectBroken || this.#broker.redirects.send(redirect, keys ?? [])) return;
      // The target may still be connected to its replica, and would not notice the lost invalidation.
      this.isRedirectBroken = true;
      connection.disconnect(
        'missed-messages',
        `its invalidations cannot reach client ${redirect} on another replica`,
      );
    } else {
      const target = server.clients.get(redirect);
      if (target !== undefined) return pushInvalidation(target, keys);
      this.isRedirectBroken = true;
      if (client.protocol === 3) connection.push(encodePush(['tracking-redir-broken', redirect], 3));
    }
  }

  #remember(name: string, named: readonly string[], outcome: Outcome): void {
    if (outcome instanceof Failure) return;
    const { tracking, effects } = this.#broker;
    const { beforeChanges, afterChanges } =
      runsCommands(name) && !(outcome instanceof ErrorReply)
        ? readsWithin(effects)
        : { beforeChanges: named, afterChanges: [] };
    if (tracking.isCutOff) {
      const keys = [...beforeChanges, ...afterChanges];
      if (keys.length > 0) this.invalidate(keys);
    } else if (this.options.mode !== 'bcast') {
      for (const key of beforeChanges) tracking.remember(this, key);
      if (afterChanges.length > 0) tracking.rememberAfterEffects(this, afterChanges);
    }
  }
}
