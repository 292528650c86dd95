/** Sets and reads the subscriber counts behind the `PUBLISH`, `SPUBLISH` and `PUBSUB` of scripts. */
import { noteProgress } from '../../../../lib/progress-counter.ts';
import { Glob } from '../../../../lib/redis/glob.ts';
import { OK, type Reply } from '../../../../lib/redis/reply.ts';
import { ArgumentReader, refuse } from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { asKeyword } from '../../declaration/keyword.ts';
import { SYNTAX_ERROR } from '../../error-replies.ts';
import { type ChannelMessage, TOPIC_KINDS, type TopicKind } from '../../keyspace/channel-message.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { MATCH_STEPS } from '../../limits.ts';
import { storeCommand, type StoreScope } from '../../scope/store-scope.ts';
import { PatternReceivers } from '../../state/pattern-receivers.ts';
import type { SubscriberCounts } from '../../state/subscriber-counts.ts';
import { HEAP_BYTES, overWorkBudget, refuseMemory } from '../../work/budgets.ts';
import { COST, COST_OF_WORK, fitsBudget } from '../../work/long-work.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';
import { refuseLongPattern } from '../support/scan-options.ts';
import { matchesChannel, tooManyPatterns } from './channel-patterns.ts';

const MATCH_STEP_COST = COST_OF_WORK / MATCH_STEPS;

const SET_SUBSCRIBERS = storeCommand({
  syntax: 'kv.subscribers (kind name count) ...',
  summary: 'Set the numbers of subscribers that scripts see',
  group: 'internal',
  code: INTERNAL.subscribers,
  flags: ['write'],
  run({ state, work }, args) {
    const reader = new ArgumentReader(args);
    while (reader.remaining >= 3) {
      const [given, name] = reader.take(2);
      const kind = TOPIC_KINDS.find((each) => each === given) ?? refuse(SYNTAX_ERROR);
      state.subscribers.set(kind, name, Number(reader.integer()));
      work.charge(COST.change / COST_OF_WORK);
    }
    return OK;
  },
});

/** Only scripts execute it. Its arguments are those of `PUBSUB`, and the script has checked their number. */
const INSPECT_SUBSCRIBERS = storeCommand({
  syntax: 'kv.pubsub subcommand [arg ...]',
  summary: 'Inspect subscriptions from a script',
  group: 'internal',
  code: INTERNAL.pubsub,
  flags: ['readonly'],
  run(store, [subcommand, ...args]) {
    const counts = countsOf(store);
    const name = asKeyword(subcommand);
    if (name === 'NUMPAT') return counts.nameCount('pattern');
    const kind = name.startsWith('SHARD') ? 'shard' : 'channel';
    if (name.endsWith('NUMSUB')) {
      store.work.charge((args.length * COST.lookup) / COST_OF_WORK);
      return args.flatMap((channel) => [channel, counts.count(kind, channel)]);
    }
    if (args.length > 1) return tooManyPatterns(subcommand);
    return listChannels(store.keyspace, counts, kind, args[0] ?? '*');
  },
});

export const SUBSCRIBER_COMMANDS: readonly Command[] = [SET_SUBSCRIBERS, INSPECT_SUBSCRIBERS];

/** Returns the number of subscriptions that match the message. Only scripts in the log can publish. */
export function countReceivers(store: StoreScope, { isSharded, channel }: ChannelMessage): number {
  const { state, scripts, units, work } = store;
  if (isSharded) return state.subscribers.count('shard', channel);
  const receivers = state.subscribers.count('channel', channel);
  if (state.subscribers.nameCount('pattern') === 0) return receivers;
  const patterns = (scripts.patternReceivers ??= new PatternReceivers(state.definitions));
  const stepsBefore = patterns.steps;
  const matching = patterns.count(channel, units.stepsLeft);
  work.charge((patterns.steps - stepsBefore) / MATCH_STEPS);
  return receivers + matching;
}

/** A script that is not in the log runs on one replica only, and the leader has logged nothing for it. */
function countsOf({ scripts, state }: StoreScope): SubscriberCounts {
  return (scripts.isReading ? scripts.liveSubscribers : undefined) ?? state.subscribers;
}

function listChannels(keyspace: Keyspace, counts: SubscriberCounts, kind: TopicKind, pattern: string): Reply {
  const tooLong = refuseLongPattern(keyspace.rules, pattern);
  if (tooLong !== undefined) return tooLong;
  const meter = new CostMeter(keyspace);
  const glob = meter.compile(pattern);
  const channels: string[] = [];
  let bytes = 0;
  for (const channel of counts.names(kind)) {
    if (!meter.matches(glob, channel)) continue;
    channels.push(channel);
    bytes += HEAP_BYTES.text + channel.length;
  }
  meter.charge();
  return refuseMemory(keyspace, bytes) ?? channels;
}

/** Adds up the cost of matching, which is not known in advance, and ends the command at the work budget. */
class CostMeter {
  readonly #keyspace: Keyspace;
  #cost = 0;

  constructor(keyspace: Keyspace) {
    this.#keyspace = keyspace;
  }

  #add(cost: number): void {
    this.#cost += cost;
    if (fitsBudget(this.#keyspace, this.#cost)) return;
    this.charge();
    refuse(overWorkBudget(this.#keyspace));
  }

  compile(pattern: string): Glob {
    this.#add(COST.change + pattern.length);
    return new Glob(pattern);
  }

  matches(glob: Glob, channel: string): boolean {
    const stepsBefore = glob.steps;
    const isMatch = matchesChannel(glob, channel);
    this.#add(COST.read + (glob.steps - stepsBefore) * MATCH_STEP_COST);
    noteProgress();
    return isMatch;
  }

  charge(): void {
    this.#keyspace.chargeWork(this.#cost / COST_OF_WORK);
  }
}
