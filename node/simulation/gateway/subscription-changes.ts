/**
 * Makes a subscriber join and leave quiet topics, one at a time, and checks the count in each confirmation.
 * The names are long, so that a few of them exceed what a state can list, and what one frame holds.
 */
import type { Random } from '../random.ts';
import type { Request, Value } from './application-connection.ts';

const LONG_NAME_BYTES = 60_000;
const TOPICS: readonly (readonly [prefix: '' | 'p', name: string])[] = [
  ...Array.from({ length: 10 }, (_, index) => ['', `long${index}`.padEnd(LONG_NAME_BYTES, '.')] as const),
  ['', 'quiet'],
  ['p', 'quiet'],
  ['p', 'quiet*'],
];
/** Each subscriber has one of these shares of the topics, so that its size hovers around a different limit. */
const JOINED_SHARES = [0.15, 0.85];

export class SubscriptionChanges {
  readonly #random: Random;
  readonly #joinedShare: number;
  readonly #joined = new Set<(typeof TOPICS)[number]>();

  constructor(random: Random) {
    this.#random = random;
    this.#joinedShare = random.pick(JOINED_SHARES);
  }

  /** The subscriber must have exactly one other subscription, and no unanswered request. */
  draw(): Request {
    const topic = this.#random.pick(TOPICS);
    const [prefix, name] = topic;
    const joins = this.#random.chance(this.#joinedShare);
    const command = `${prefix}${joins ? 'subscribe' : 'unsubscribe'}`;
    return {
      words: [command, name],
      invariant: 'SubscriptionsAreCounted',
      expect: (): Value => {
        this.#joined[joins ? 'add' : 'delete'](topic);
        return [command, name, String(1 + this.#joined.size)];
      },
    };
  }
}
