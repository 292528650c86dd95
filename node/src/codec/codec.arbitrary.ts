/** Generators of the data that replicas send and store: entries, records and messages. */
import { VERSION } from '../paxos/cluster-version.ts';
import type { Ballot } from '../paxos/ballot.ts';
import type { Configuration } from '../paxos/configuration.ts';
import { type Entry, NOOP, type Value } from '../paxos/entry.ts';
import * as fc from '../../lib/testing/fast-check.ts';
import { BundleWriter } from './command-batch.ts';
import type { PeerMessage } from './peer-message.ts';
import { SUBSCRIPTION_KINDS } from './pubsub-message.ts';
import type { LogRecord } from './wal-record.ts';

const UINT48_MAX = 2 ** 48 - 1;

/** Small numbers, and numbers near the 32-bit and 48-bit boundaries. */
export const uint48 = fc.oneof(
  fc.integer({ min: 0, max: 300 }),
  fc.maxSafeNat().map((value) => value % (UINT48_MAX + 1)),
  fc.constantFrom(2 ** 31 - 1, 2 ** 31, 2 ** 32 - 1, 2 ** 32, UINT48_MAX),
);

export const uint32 = fc.oneof(
  fc.integer({ min: 0, max: 300 }),
  fc.constantFrom(2 ** 31 - 1, 2 ** 31, 2 ** 32 - 1),
);

/** An object with the default prototype, like the objects that the real code creates. */
export function record<Shape>(model: {
  [Key in keyof Shape]: fc.Arbitrary<Shape[Key]>;
}): fc.Arbitrary<Shape> {
  return fc.record<Shape>(model, { noNullPrototype: true });
}

export const someBallot: fc.Arbitrary<Ballot> = record({ round: uint48, replica: uint48 });

const port = fc.integer({ min: 1, max: 65_535 });

export const someConfiguration: fc.Arbitrary<Configuration> = record({
  version: fc.integer({ min: 1, max: VERSION }),
  alpha: fc.integer({ min: 1, max: 65_536 }),
  members: fc.uniqueArray(
    record({
      id: fc.integer({ min: 1, max: UINT48_MAX }),
      voter: fc.boolean(),
      addresses: record({
        host: fc.string({ minLength: 1, maxLength: 60, unit: 'grapheme' }),
        peerPort: port,
        redisPort: port,
        clusterPort: port,
        httpPort: port,
        adminPort: port,
      }),
    }),
    { minLength: 1, maxLength: 5, selector: (member) => member.id },
  ),
  removed: fc.array(fc.integer({ min: 1, max: UINT48_MAX }), { maxLength: 3 }),
}).map((configuration) => {
  const ids = new Set(configuration.members.map((member) => member.id));
  return { ...configuration, removed: configuration.removed.filter((id) => !ids.has(id)) };
});

export const someValue: fc.Arbitrary<Value> = fc.oneof(
  fc.constant(NOOP),
  fc.uint8Array({ maxLength: 40 }).map((bytes): Value => ({ kind: 'commands', bytes })),
  someConfiguration.map((configuration): Value => ({ kind: 'configuration', configuration })),
);

export const someEntry: fc.Arbitrary<Entry> = record({ slot: uint48, ballot: someBallot, value: someValue })
  // An entry caches its encoded record, so each run gets its own object.
  .map((entry) => ({ ...entry }));

const someEntries = fc.array(someEntry, { maxLength: 4 });

/** A slot with room for entries above it. */
const someSlot = fc.nat(2 ** 31 - 1);

/** Renumbers the entries into consecutive slots starting at `first`, as every message requires. */
function inSlotsFrom(first: number, entries: readonly Entry[]): Entry[] {
  return entries.map((entry, index) => ({ ...entry, slot: first + index }));
}

const someBundle = fc
  .array(fc.tuple(fc.integer({ min: 1, max: 255 }), fc.array(fc.string({ maxLength: 5 }), { maxLength: 3 })))
  .map((commands) => {
    const writer = new BundleWriter(77);
    for (const [code, args] of commands) {
      writer.add(
        code,
        args.map((arg) => Buffer.from(arg).toString('latin1')),
      );
    }
    return writer.seal(1);
  });

export const someRecord: fc.Arbitrary<Exclude<LogRecord, { kind: 'entry' }>> = fc.oneof(
  record({
    kind: fc.constant('header' as const),
    formatVersion: fc.integer({ min: 0, max: 65_535 }),
    replica: uint48,
    segment: uint48,
  }),
  record({
    kind: fc.constant('joined' as const),
    cluster: fc
      .uint8Array({ minLength: 16, maxLength: 16 })
      .map((bytes) => Buffer.from(bytes).toString('hex')),
  }),
  record({ kind: fc.constant('promise' as const), ballot: someBallot }),
  record({ kind: fc.constant('chosen' as const), slot: uint48 }),
  record({ kind: fc.constant('trimmed' as const), segment: uint48, slot: uint48 }),
  record({ kind: fc.constant('skipped' as const), slot: uint48 }),
  record({ kind: fc.constant('start' as const), number: uint48 }),
  record({
    kind: fc.constant('batch' as const),
    batch: record({
      sequence: uint48,
      segment: uint48,
      offset: uint48,
      bytes: uint48,
      zeroSectors: uint32,
    }),
  }),
);

function kind<Kind extends PeerMessage['kind']>(name: Kind): fc.Arbitrary<Kind> {
  return fc.constant(name);
}

const channelText = fc.uint8Array().map((bytes) => Buffer.from(bytes).toString('latin1'));
const messageBatch = {
  ballot: someBallot,
  process: uint48,
  number: uint48,
  messages: fc.array(record({ isSharded: fc.boolean(), channel: channelText, payload: channelText })),
};

export const someMessage: fc.Arbitrary<PeerMessage> = fc.oneof(
  record({ kind: kind('preVote'), ballot: someBallot }),
  record({ kind: kind('campaignNow'), ballot: someBallot }),
  record({ kind: kind('full') }),
  record({
    kind: kind('usage'),
    hints: fc.array(
      record({
        database: fc.nat(0xffff),
        createSequence: uint48,
        kind: fc.constantFrom('lru', 'lfu'),
        mark: fc.nat(0xffff_ffff),
      }),
    ),
  }),
  record({ kind: kind('behind'), applied: uint48 }),
  record({ kind: kind('logTime'), timeMs: uint48 }),
  record({
    kind: kind('preVoteReply'),
    ballot: someBallot,
    granted: fc.boolean(),
    promised: someBallot,
  }),
  record({ kind: kind('prepare'), ballot: someBallot, first: uint48, transferredFrom: someBallot }),
  record({
    kind: kind('promise'),
    ballot: someBallot,
    chosen: someSlot,
    part: fc.nat(9),
    parts: fc.integer({ min: 10, max: 20 }),
    entries: someEntries,
  }).map((message) => ({ ...message, entries: inSlotsFrom(message.chosen + 1, message.entries) })),
  record({ kind: kind('snapshotOffer'), slot: uint48, bytes: uint48 }),
  record({ kind: kind('snapshotFetch'), slot: uint48, offset: uint48, length: uint32 }),
  record({
    kind: kind('snapshotChunk'),
    slot: uint48,
    offset: uint48,
    bytes: fc.uint8Array({ maxLength: 50 }).map((bytes) => Buffer.from(bytes)),
  }),
  record({ kind: kind('refuse'), refused: someBallot, promised: someBallot }),
  record({
    kind: kind('accept'),
    ballot: someBallot,
    from: someSlot,
    chosen: uint48,
    entries: someEntries,
  }).map((message) => ({
    ...message,
    entries: inSlotsFrom(message.from, message.entries).map((entry) => ({
      ...entry,
      ballot: message.ballot,
    })),
  })),
  record({
    kind: kind('accepted'),
    ballot: someBallot,
    mark: uint48,
    gap: fc.boolean(),
    clockMs: uint48,
  }),
  record({
    kind: kind('heartbeat'),
    ballot: someBallot,
    from: uint48,
    chosen: uint48,
    round: uint48,
    leaseMs: uint32,
  }),
  record({
    kind: kind('heartbeatReply'),
    ballot: someBallot,
    round: uint48,
    mark: uint48,
    clockMs: uint48,
    leaseGranted: fc.boolean(),
  }),
  record({ kind: kind('readIndexRequest'), id: uint48, promised: someBallot }),
  record({ kind: kind('readIndexReply'), id: uint48, index: uint48 }),
  record({ kind: kind('fetch'), from: uint48 }),
  record({
    kind: kind('chosen'),
    entries: fc.tuple(someSlot, someEntries).map(([first, entries]) => inSlotsFrom(first, entries)),
  }),
  record({ kind: kind('forward'), ballot: someBallot, firstOfBallot: uint48, bundle: someBundle }),
  record({ kind: kind('publish'), ...messageBatch }),
  record({ kind: kind('publishDeclined'), process: uint48, number: uint48 }),
  record({ kind: kind('published'), slot: uint48, offset: uint48, ...messageBatch }),
  record({ kind: kind('publishedAck'), ballot: someBallot, offset: uint48 }),
  record({
    kind: kind('subscriptions'),
    number: uint48,
    counts: fc.array(
      record({ kind: fc.constantFrom(...SUBSCRIPTION_KINDS), name: channelText, count: uint32 }),
    ),
  }),
  record({ kind: kind('subscriptionsAck'), number: uint48 }),
  record({ kind: kind('invalidate'), client: uint48, keys: fc.array(channelText) }),
  record({ kind: kind('query'), id: uint48, words: fc.array(channelText) }),
  record({ kind: kind('answer'), id: uint48, words: fc.array(channelText) }),
);
