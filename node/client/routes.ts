/** Remembers which endpoints serve which hash slots. It learns only from redirections. */
import { PaxosKVError } from './error.ts';
import { isInRange } from './hash-slots.ts';

/** The members of the problem `moved`. */
export interface MovedJson {
  readonly shard: number;
  readonly slots: string;
  readonly addresses: readonly string[];
}

/** Its code is `unavailable`, because callers see it only if redirections go on until their timeout. */
export class Moved extends PaxosKVError {
  readonly to: MovedJson;

  constructor(message: string, to: MovedJson) {
    super('unavailable', message);
    this.to = to;
  }
}

export class RangeRequired extends PaxosKVError {
  readonly ranges: readonly string[];

  constructor(message: string, ranges: readonly string[]) {
    super('range-required', message);
    this.ranges = ranges;
  }
}

/** The scheme is that of the redirecting endpoint, so that a redirection cannot turn TLS off. */
export function movedEndpoints(from: string, addresses: readonly string[]): string[] {
  return addresses.map((address) => `${new URL(from).protocol}//${address}`);
}

/** Endpoints that are taken in turn. Requests stay with one until it fails. */
export class Route {
  /** It is undefined for the endpoints that the application has given. */
  readonly shard: number | undefined;
  readonly #urls: readonly string[];
  #current = 0;

  constructor(urls: readonly string[], shard?: number) {
    this.#urls = [...new Set(urls)];
    this.shard = shard;
  }

  get current(): string {
    return this.#urls[this.#current] as string;
  }

  /** Returns the endpoint after `url`. If `url` is the current endpoint, later requests start there too. */
  advancePast(url: string): string {
    const next = (this.#urls.indexOf(url) + 1) % this.#urls.length;
    if (this.current === url) this.#current = next;
    return this.#urls[next] as string;
  }
}

export class Routes {
  readonly #urls: readonly string[];
  readonly #given: Route;
  /** The newest comes first, because an older range may include slots that have moved since. */
  #learned: readonly { readonly slots: string; readonly route: Route }[] = [];

  constructor(urls: readonly string[]) {
    this.#urls = urls;
    this.#given = new Route(urls);
  }

  of(slot: number | undefined): Route {
    return (
      this.#learned.find(({ slots }) => slot !== undefined && isInRange(slot, slots))?.route ?? this.#given
    );
  }

  learn(from: string, moved: MovedJson): Route {
    // If all replicas of the shard have gone, the given endpoints know where its slots are now.
    const route = new Route([...movedEndpoints(from, moved.addresses), ...this.#urls], moved.shard);
    const others = this.#learned.filter((each) => each.route.shard !== moved.shard);
    this.#learned = [{ slots: moved.slots, route }, ...others];
    return route;
  }
}
