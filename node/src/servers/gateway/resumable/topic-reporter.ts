/**
 * Tells a gateway the subscriptions of a connection. A gateway that keeps them gets only their changes. For a
 * gateway of release 0.5.0 or earlier, each state lists them all.
 */
import { type Topic, type TopicChange, TopicSet } from '../../../../lib/gateway-protocol/topics.ts';
import type { SavedSubscriptions } from '../../../pubsub/saved-subscriptions.ts';
import type { GatewayStream } from '../link/gateway-stream.ts';

export interface TopicReporter {
  /** False while the gateway cannot be told all subscriptions. */
  readonly isComplete: boolean;
  /** Begins with the subscriptions that a resumed connection has brought. */
  resume(saved: SavedSubscriptions): void;
  /** Takes the changes that the next checkpoint covers. */
  report(changes: readonly TopicChange[]): void;
  /** Returns the field for the state. */
  describe(saved: SavedSubscriptions): SavedSubscriptions | null;
}

export function topicReporterFor(stream: GatewayStream): TopicReporter {
  return stream.opening.keepsTopics === true ? new ChangeReporter(stream) : new ListReporter();
}

class ChangeReporter implements TopicReporter {
  readonly isComplete = true;
  readonly #stream: GatewayStream;

  constructor(stream: GatewayStream) {
    this.#stream = stream;
  }

  resume(): void {
    // The gateway already has these topics.
  }

  report(changes: readonly TopicChange[]): void {
    this.#stream.changeTopics(changes);
  }

  describe(saved: SavedSubscriptions): SavedSubscriptions {
    return saved;
  }
}

class ListReporter implements TopicReporter {
  #set = new TopicSet();
  /** It is built when it is needed. */
  #list: readonly Topic[] | undefined;

  get isComplete(): boolean {
    return this.#set.isListable;
  }

  resume({ topics }: SavedSubscriptions): void {
    this.#set = new TopicSet(topics);
  }

  report(changes: readonly TopicChange[]): void {
    for (const change of changes) this.#set.apply(change);
    this.#list = undefined;
  }

  describe({ slot, count }: SavedSubscriptions): SavedSubscriptions | null {
    return this.isComplete ? { slot, count, topics: (this.#list ??= [...this.#set]) } : null;
  }
}
