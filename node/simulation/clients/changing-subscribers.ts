/**
 * Clients that keep subscribing to and unsubscribing from the channels on which scripts publish. Once the
 * cluster has recovered, scripts must count exactly the subscriptions of the running processes, whatever
 * earlier leaders have logged (invariant ScriptsCountSubscribers).
 */
import type { TopicKind } from '../../src/kv/keyspace/channel-message.ts';
import { SCRIPT_CODES } from '../../src/kv/wrappers/internal-codes.ts';
import type { Subscriber } from '../../src/pubsub/subscriptions.ts';
import type { AssembledReplica } from '../../src/replica/assemble.ts';
import { Failure, type Outcome } from '../../src/replica/replica-api.ts';
import type { History, Operation } from './history.ts';
import type { Machine } from '../machine/machine.ts';
import type { Time } from '../runtime/time.ts';
import { SCRIPT } from '../model/naive-scripts.ts';
import { NaiveSubscribers } from '../model/naive-subscribers.ts';
import type { Random } from '../random.ts';

type Topic = readonly [kind: TopicKind, name: string];

const THINK_MEAN_MS = 150;
/** The workload's script publishes on the channel that is named like its key. */
const CHANNELS = ['k1', 'k2', 'k3'];
const TOPICS: readonly Topic[] = [
  ...CHANNELS.flatMap((name): Topic[] => [
    ['channel', name],
    ['shard', name],
  ]),
  ['pattern', 'k*'],
  ['pattern', 'k2*'],
];
/** No client of the workload has this number. */
const CLIENT = 0;

/** `Listeners` checks the delivery of messages. */
const IGNORING: Subscriber = { receive() {}, invalidate() {}, missedMessages() {} };

export class ChangingSubscribers {
  readonly #topics = new Map<AssembledReplica, Set<Topic>>();
  readonly #random: Random;
  readonly #servers: () => readonly Machine[];
  readonly #time: Time;
  readonly #lastScripts: Operation[] = [];
  #isUnconfirmed = false;

  constructor(random: Random, servers: () => readonly Machine[], time: Time) {
    this.#random = random;
    this.#servers = servers;
    this.#time = time;
  }

  runUntil(endMs: number): void {
    this.#time.schedule(this.#random.exponential(THINK_MEAN_MS), () => {
      if (this.#time.now >= endMs) return;
      for (const { replica } of this.#servers()) if (replica !== undefined) this.#change(replica);
      this.runUntil(endMs);
    });
  }

  /** Changes one more subscription, and runs scripts through some replica as soon as that is confirmed. */
  publishLast(members: readonly Machine[], history: History, requestCounts: Map<number, number>): void {
    const { replica } = this.#random.pick(members);
    if (replica === undefined) return;
    this.#change(replica);
    this.#isUnconfirmed = true;
    replica.clients.broker.exchange.whenKnown(() =>
      this.#time.schedule(0, () => {
        this.#isUnconfirmed = false;
        const machine = this.#random.pick(members);
        for (const channel of CHANNELS) this.#runScript(machine, channel, history, requestCounts);
      }),
    );
  }

  get fault(): string | undefined {
    if (this.#isUnconfirmed) return 'Liveness: a subscription was never confirmed';
    const subscribers = new NaiveSubscribers();
    for (const { replica } of this.#servers()) {
      for (const topic of (replica && this.#topics.get(replica)) ?? []) subscribers.add(...topic);
    }
    for (const { args, outcome } of this.#lastScripts) {
      const channel = args[2] as string;
      const [seen, expected] = [outcome, subscribers.receivers(channel)].map((each) => JSON.stringify(each));
      if (seen !== expected)
        return `ScriptsCountSubscribers: a script counts ${seen} receivers on ${channel} instead of ${expected}`;
    }
    return undefined;
  }

  #change(replica: AssembledReplica): void {
    const topics = this.#topics.get(replica) ?? new Set();
    this.#topics.set(replica, topics);
    const topic = this.#random.pick(TOPICS);
    if (topics.delete(topic)) return replica.clients.broker.unsubscribe(...topic, IGNORING);
    topics.add(topic);
    replica.clients.broker.subscribe(...topic, IGNORING);
  }

  #runScript(machine: Machine, channel: string, history: History, requestCounts: Map<number, number>): void {
    const { replica, incarnation: process } = machine;
    if (replica === undefined) throw new Error(`replica ${machine.place} is not running`);
    const request = (requestCounts.get(process) ?? 0) + 1;
    requestCounts.set(process, request);
    const code = SCRIPT_CODES.eval;
    const args = [SCRIPT, '1', channel, 'last', 'publishes'];
    const call = { client: CLIENT, path: 'log', code, args, process, request } as const;
    const operation = history.call({ ...call, calledAtMs: this.#time.now });
    this.#lastScripts.push(operation);
    const settle = (_token: number, outcome: Outcome): void => {
      operation.outcome = outcome;
      operation.slotAtReturn = replica.clients.status().applied;
      if (outcome instanceof Failure) return;
      history.answered += 1;
      history.acknowledge(operation.slotAtReturn);
    };
    replica.clients.write(code, args, { settle }, 0);
  }
}
