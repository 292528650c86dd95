/**
 * Interfaces for the modes in which a client receives pushes. `ClientSubscriber` and `ClientTracking`
 * implement them.
 */
import type { SubscriptionKind } from '../../../codec/pubsub-message.ts';
import type { ErrorReply } from '../../../../lib/redis/reply.ts';
import type { Outcome } from '../../../replica/replica-api.ts';
import type { PendingRequest } from '../output/reply-queue.ts';

export type ChannelKind = Exclude<SubscriptionKind, 'redirect' | 'gateway'>;

export interface SubscriberMode {
  readonly bytes: number;
  readonly isSubscribed: boolean;
  readonly isRestricted: boolean;
  names(kind: ChannelKind): ReadonlySet<string>;
  count(kind: ChannelKind): number;
  refusalOf(command: string): ErrorReply | undefined;
  hasCaughtUp(arrivedMs: number, resume: () => void): boolean;
  add(kind: ChannelKind, name: string): void;
  remove(kind: ChannelKind, name: string): void;
  end(): void;
}

export interface TrackingOptions {
  readonly mode: 'default' | 'bcast' | 'optin' | 'optout';
  readonly noLoop: boolean;
  /** The id of the client that receives the invalidations, or 0 for this client. */
  readonly redirect: number;
}

export interface TrackingMode {
  readonly options: TrackingOptions;
  readonly prefixes: readonly string[];
  readonly isRedirectBroken: boolean;
  isException: boolean;
  configure(options: TrackingOptions, prefixes: readonly string[]): void;
  opened(reply: PendingRequest, args: readonly string[], isInTransaction: boolean): void;
  answered(reply: PendingRequest, outcome: Outcome, wasUnblocked: boolean): void;
  /** Null invalidates all keys. */
  invalidate(keys: readonly string[] | null): void;
  answeredAtOnce(name: string, args: readonly string[], outcome: Outcome): void;
  end(): void;
}
