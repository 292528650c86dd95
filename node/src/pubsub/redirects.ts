/**
 * Implements `CLIENT TRACKING … REDIRECT` to a client of another replica. Behind a load balancer, the two
 * connections of a program rarely reach the same replica. Whenever an invalidation may have been lost between
 * replicas, all of the client's keys are invalidated.
 */
import { ELEMENT_BYTES } from '../codec/pubsub-message.ts';
import { FRAME_LIST_BYTES } from './limits.ts';
import type { Peers } from './peers.ts';
import type { SubscriptionExchange } from './subscription-exchange.ts';
import type { Subscriptions } from './subscriptions.ts';

export class Redirects {
  readonly #subscriptions: Subscriptions;
  readonly #exchange: SubscriptionExchange;
  readonly #peers: Peers;

  constructor(subscriptions: Subscriptions, exchange: SubscriptionExchange, peers: Peers) {
    this.#subscriptions = subscriptions;
    this.#exchange = exchange;
    this.#peers = peers;
  }

  /** Whether a client with this id receives invalidations, on this replica or on a connected one. */
  has(client: number): boolean {
    return this.#subscriptions.count('redirect', String(client)) > 0;
  }

  /** An empty `keys` invalidates every key. Returns false if the client cannot be reached. */
  send(client: number, keys: readonly string[]): boolean {
    const peer = this.#exchange.peerWith('redirect', String(client));
    if (peer === undefined) {
      this.receive(client, keys);
      return this.has(client);
    }
    const fits = keys.reduce((bytes, key) => bytes + ELEMENT_BYTES + key.length, 0) <= FRAME_LIST_BYTES;
    return this.#peers.send(peer, { kind: 'invalidate', client, keys: fits ? keys : [] });
  }

  receive(client: number, keys: readonly string[]): void {
    for (const target of this.#subscriptions.local('redirect', String(client)))
      target.invalidate(keys.length === 0 ? null : keys);
  }

  linkDown(): void {
    for (const target of this.#subscriptions.allLocal(['redirect'])) target.invalidate(null);
  }
}
