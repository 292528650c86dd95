/** Checks what no single connection can check: the jobs and the messages that connections exchange. */
import { Violation } from '../violation.ts';

/** It is published after all other messages have been acknowledged or are in doubt. */
export const LAST_MESSAGE = 'last';

interface Subscriber {
  readonly name: string;
  readonly isClosed: boolean;
}

/** A job or a message. Its text is unique. */
interface Item {
  /** While it is `sent`, and if it stays so, nothing says that its request was executed. */
  state: 'sent' | 'acknowledged' | 'in doubt';
}

export class Ledger {
  /** Each of these pops may have taken a job that no application has seen. */
  popsInDoubt = 0;
  readonly #jobs = new Map<string, Item>();
  /** Each job that was taken, and whether it may be taken once more. */
  readonly #taken = new Map<string, () => boolean>();
  readonly #undecided = new Set<string>();
  /** The messages of each publisher, in order. */
  readonly #published = new Map<string, Map<string, Item>>();
  readonly #heard = new Map<Subscriber, string[]>();

  addJob(text: string): Item {
    const job: Item = { state: 'sent' };
    this.#jobs.set(text, job);
    return job;
  }

  /** Called for each job that is popped, or that is still queued at the end. */
  take(text: string, mayBeRepeated = (): boolean => false): void {
    if (this.#taken.get(text)?.() === false)
      throw new Violation(`RunsExactlyOnce: job ${text} was delivered twice`);
    this.#taken.set(text, mayBeRepeated);
  }

  /** The jobs that await the expiry of a dead holder are not lost. Call this before the last jobs are read. */
  noteDeliveries(deliveries: Iterable<{ readonly elements: readonly string[] }>): void {
    for (const { elements } of deliveries) for (const text of elements) this.#undecided.add(text);
  }

  addMessage(publisher: string, text: string): Item {
    const message: Item = { state: 'sent' };
    this.#published.set(
      publisher,
      (this.#published.get(publisher) ?? new Map<string, Item>()).set(text, message),
    );
    return message;
  }

  /** Returns the list to which the subscriber appends its messages. */
  addSubscriber(subscriber: Subscriber): string[] {
    const heard: string[] = [];
    this.#heard.set(subscriber, heard);
    return heard;
  }

  /** Describes an open subscriber that still waits for the last message. */
  get fault(): string | undefined {
    for (const [{ name, isClosed }, heard] of this.#heard) {
      if (!isClosed && !heard.includes(LAST_MESSAGE))
        return `SubscriberMissesNothing: ${name} never got the last message`;
    }
    return undefined;
  }

  check(): void {
    for (const text of this.#taken.keys()) {
      if ((this.#jobs.get(text)?.state ?? 'sent') === 'sent')
        throw new Violation(`RunsExactlyOnce: job ${text} exists, but its request was refused or dropped`);
    }
    const lost = [...this.#jobs].filter(
      ([text, { state }]) => state === 'acknowledged' && !this.#taken.has(text) && !this.#undecided.has(text),
    );
    if (lost.length > this.popsInDoubt)
      throw new Violation(
        `NoJobIsLost: ${lost.map(([text]) => text).join(', ')} vanished, with ${this.popsInDoubt} pops in doubt`,
      );
    for (const [{ name }, heard] of this.#heard) this.#checkMessages(name, heard);
  }

  #checkMessages(name: string, heard: readonly string[]): void {
    const publishers = [...this.#published.values()];
    for (const text of heard) {
      if (publishers.every((messages) => (messages.get(text)?.state ?? 'sent') === 'sent'))
        throw new Violation(`RunsExactlyOnce: ${name} got message ${text}, which was refused or never sent`);
    }
    for (const messages of publishers) checkSequence(name, heard, messages);
  }
}

/**
 * From its first message of a publisher on, a subscriber gets each one once and in order. The sequence may
 * end early only if the subscriber was closed before the last message.
 */
function checkSequence(name: string, all: readonly string[], messages: ReadonlyMap<string, Item>): void {
  const heard = all.filter((text) => messages.has(text));
  const [first] = heard;
  if (first === undefined) return;
  const order = [...messages.keys()].filter(
    (text) => messages.get(text)?.state === 'acknowledged' || heard.includes(text),
  );
  const due = order.slice(order.indexOf(first));
  const wrong = heard.findIndex((text, index) => text !== due[index]);
  if (wrong >= 0)
    throw new Violation(
      `SubscriberMissesNothing: ${name} got message ${heard[wrong]} instead of ${due[wrong]}`,
    );
  if (all.includes(LAST_MESSAGE) && heard.length < due.length)
    throw new Violation(`SubscriberMissesNothing: ${name} never got message ${due[heard.length]}`);
}
