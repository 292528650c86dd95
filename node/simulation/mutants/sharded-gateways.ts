/** Mistakes in divided commands, in both orders of pipelines, and in shard channels behind a gateway. */
import type { Mutant } from './mutant.ts';

const LANES = 'gateway/core/sharding/lanes';
const LANE_TESTS = `${LANES}/lanes.test.ts`;

const ORDER: readonly Mutant[] = [
  {
    name: 'pipelines ordered by slot without the setting',
    file: 'gateway/core/shards.ts',
    replace: ' && link.lastStatus?.ordersBySlot === true',
    by: '',
    why: 'a write takes effect before an earlier one of its connection',
  },
  {
    name: 'hash slot changes its lane',
    file: `${LANES}/lane-group.ts`,
    replace: 'this.#lastParts.get(part.slot)?.lane ?? ',
    by: '',
    why: 'after a split, a request overtakes an earlier one for the same key',
  },
  {
    name: 'redirected parts queued last',
    file: `${LANES}/lane-group.ts`,
    replace: '[...parts, ...this.#queued.takeAll()]',
    by: '[...this.#queued.takeAll(), ...parts]',
    why: 'a request overtakes an earlier one for the same key',
    // A later part for the hash slot must be queued behind one that has no shard.
    seenBy: { file: LANE_TESTS, name: 'redirected parts go before those that are waiting for a shard' },
  },
  {
    name: 'lanes end before their replies',
    file: `${LANES}/lane-group.ts`,
    replace: 'return this.isEmpty && this.#lanes',
    by: 'return this.#lanes',
    why: 'a part that waits for its shard is forgotten',
  },
  {
    name: 'divided commands run beside each other',
    file: `${LANES}/lane-feed.ts`,
    replace: '!lanes.isEmpty && !shards.ordersBySlot',
    by: 'false',
    why: 'a divided command takes effect before an earlier one of its connection',
    // Each of two consecutive commands must reach a shard that the other one has not reached yet.
    seenBy: { file: LANE_TESTS, name: 'the next request waits for all parts of a divided command' },
  },
  {
    name: 'divided read is not confirmed',
    file: `${LANES}/read-confirmation.ts`,
    replace: 'if (this.#changed.length === 0) return [];',
    by: 'if (this.#changed.length >= 0) return [];',
    why: 'MGET returns values that never existed together',
  },
  {
    name: 'push overtakes a reply that waits',
    file: `${LANES}/lane-group.ts`,
    replace: 'after === undefined || after.isDelivered',
    by: 'true',
    why: 'a client caches a value after its invalidation',
    // The simulated applications have no caches.
    seenBy: {
      file: LANE_TESTS,
      name: 'an invalidation does not overtake a reply that waits for another shard',
    },
  },
];

const EXACTLY_ONCE: readonly Mutant[] = [
  {
    name: 'watches lost at a shard that has given their keys away',
    file: 'src/servers/gateway/resumable/connection-state.ts',
    replace: ' || !isServed(key, database)) &&',
    by: ') && isServed(key, database) &&',
    why: 'a failover during a split aborts a transaction whose watched key has not changed',
  },
  {
    name: 'lane resumes without its session',
    file: `${LANES}/lane.ts`,
    replace: 'this.#input.rewind(this.#answered);',
    by: 'this.#input.rewind(this.#answered); this.upstream.state = this.upstream.state.withoutSession();',
    why: 'its unanswered parts run again',
  },
  {
    name: 'lane resumes as if nothing had been sent',
    file: `${LANES}/lane.ts`,
    replace: 'isSettled = this.#input.sentEnd <= answered',
    by: 'isSettled = true',
    why: 'a repeated read sees a later write, and kept replies are dropped',
  },
  {
    name: 'positions go back after a divided command',
    file: 'gateway/core/sharding/router.ts',
    replace: 'Math.max(position, buffers.input.start)',
    by: 'Math.min(position, buffers.input.start)',
    why: 'a shard takes a new request for one that it has executed',
  },
  {
    name: 'values in the order of the parts',
    file: `${LANES}/divided-command.ts`,
    replace: 'for (const slot of slots) {',
    by: 'for (const slot of slots.toSorted()) {',
    why: 'MGET returns the value of another key',
  },
  {
    name: 'success although a part has failed',
    file: `${LANES}/divided-command.ts`,
    replace: 'this.#mayHaveWritten ? unknownOutcome(failure) : failure',
    by: "this.#mayHaveWritten ? '+OK\\r\\n' : failure",
    why: 'a write that was refused is acknowledged',
    // No simulated shard refuses a part.
    seenBy: { file: LANE_TESTS, name: 'a divided write succeeds only if all of its parts do' },
  },
  {
    name: 'command refused while sharding begins',
    file: 'src/kv/rules/current.ts',
    replace: 'keepsUndividedRefusals: false',
    by: 'keepsUndividedRefusals: true',
    why: 'later requests overtake a command that the gateway sends again in parts',
  },
];

const CHANNELS: readonly Mutant[] = [
  {
    name: 'position of a moved channel passes the handover',
    file: 'src/pubsub/resumable-subscriber.ts',
    replace: 'if (this.isDisplaced) return;',
    by: '',
    why: 'the new shard skips its first messages',
    // A message must follow the handover in the same turn, and the new shard must already have a later slot.
    seenBy: {
      file: 'src/pubsub/resumable-subscriber.test.ts',
      name: 'the position of a subscriber stays before the handover of one of its shard channels',
    },
  },
  {
    name: 'moved channel stays at its source',
    file: 'src/servers/sharding/displaced-clients.ts',
    replace: 'if (!resumableSubscriber.isDisplaced) return;',
    by: 'return;',
    why: 'a subscriber silently gets no further messages',
  },
  {
    name: 'staying channels forgotten',
    file: 'gateway/core/sharding/subscriptions.ts',
    replace: 'source.replaceTopics(saved, []);',
    by: 'source.replaceTopics(saved, []); topicsByShard.delete(source.shard);',
    why: 'the channels that stay at the source are dropped',
  },
  {
    name: 'confirmations count one shard',
    file: 'src/servers/gateway/link/gateway-link.ts',
    replace: 'connection.client.shardChannelsElsewhere = count',
    by: 'void count',
    why: 'a client leaves the subscriber mode while it has subscriptions',
  },
];

export const SHARDED_GATEWAY_MUTANTS: readonly Mutant[] = [...ORDER, ...EXACTLY_ONCE, ...CHANNELS].map(
  (mutant) => ({
    ...mutant,
    name: `sharded gateways: ${mutant.name}`,
    subject: 'sharded-gateways',
  }),
);
