/** The subscriptions that `PUBSUB` and `INFO` report. Cluster clients add them up over all nodes. */
import type { TopicKind } from '../../../kv/keyspace/channel-message.ts';
import { MOVES_WAIT_MS_MAX } from '../../../pubsub/limits.ts';
import {
  type CountedSubscriptions,
  countSubscribers,
  type SubscriptionQuery,
} from '../../../pubsub/subscription-query.ts';
import type { Subscriptions } from '../../../pubsub/subscriptions.ts';
import type { SurveyRefusal } from '../../../sharding/survey/shard-survey.ts';
import { keySlot } from '../../../../lib/redis/key-slot.ts';
import { ErrorReply, type Reply } from '../../../../lib/redis/reply.ts';
import type { Caller } from '../client/caller.ts';
import type { Client } from '../client/client.ts';
import { takesNodeForMaster } from '../client/quirks/node-redis.ts';
import { servesSlot } from '../cluster/port-shards.ts';
import type { ServerContext } from '../server-context.ts';
import { type CommandResult, LaterReply } from '../wire/client-reply.ts';

const REFUSALS: Readonly<Record<SurveyRefusal, ErrorReply>> = {
  tooLarge: new ErrorReply(
    'ERR the names exceed the limit of 8 MiB for one shard: ask for fewer channels, or use a narrower pattern',
  ),
  busy: new ErrorReply(
    'ERR too many different PUBSUB commands are waiting for other shards: send fewer at once, and try again',
  ),
};

const NONE: CountedSubscriptions = { names: () => [], nameCount: () => 0, count: () => 0 };

const MOVES_POLL_MS = 50;

type CountsReply = (counts: ReadonlyMap<string, number>) => Reply;

/** Makes a reply from the numbers of subscribers, which cover all shards for a client behind a gateway. */
export function replyFromCounts(caller: Caller, query: SubscriptionQuery, reply: CountsReply): CommandResult {
  return afterMoves(caller.server, () => countNow(caller, query, reply));
}

/** Calls `count` when no subscriber behind a gateway is moving, or when that takes too long. */
function afterMoves({ replica, loop }: ServerContext, count: () => CommandResult): CommandResult {
  const { moves } = replica.broker;
  if (!moves.areInProgress) return count();
  const deadlineMs = loop.nowMs() + MOVES_WAIT_MS_MAX;
  return new LaterReply((resolve) => {
    const poll = (): void => {
      if (moves.areInProgress && loop.nowMs() < deadlineMs) return void loop.after(MOVES_POLL_MS, poll);
      const result = count();
      if (result instanceof LaterReply) result.whenKnown(resolve);
      else resolve(result);
    };
    poll();
  });
}

function countNow({ server, client }: Caller, query: SubscriptionQuery, reply: CountsReply): CommandResult {
  const replyWith = (elsewhere?: ReadonlyMap<string, number>): Reply =>
    reply(countSubscribers(countedSubscriptions(server, client), query, elsewhere));
  const survey = server.sharding?.surveyFor(client);
  if (survey === undefined || namesOwnShardChannels(server, query)) return replyWith();
  return new LaterReply((resolve) => {
    void survey
      .subscribers(query)
      .then((others) => resolve(typeof others === 'string' ? REFUSALS[others] : replyWith(others)));
  });
}

/** The patterns must be listed only if other shards may have the same ones. */
export function countPatterns(caller: Caller): CommandResult {
  const { server, client } = caller;
  if (server.sharding?.surveyFor(client) === undefined)
    return afterMoves(server, () => countedSubscriptions(server, client).nameCount('pattern'));
  return replyFromCounts(caller, { kind: 'pattern', pattern: '*' }, (counts) => counts.size);
}

function namesOwnShardChannels({ sharding }: ServerContext, query: SubscriptionQuery): boolean {
  if (query.kind !== 'shard' || !('names' in query)) return false;
  return query.names.every((name) => servesSlot(sharding?.replication.ownership ?? null, keySlot(name)));
}

/** The master counts for its replicas, so the sum over the masters is right too. */
export function countedSubscriptions(
  server: ServerContext,
  client: Pick<Client, 'libraryName' | 'readOnly'>,
): CountedSubscriptions {
  const { subscriptions } = server.replica.broker;
  const role = server.topology.countingRole(server.loop.nowMs());
  if (takesNodeForMaster(client)) return subscriptions;
  if (role === 'replica') return NONE;
  return role === 'leaderless' ? localPart(subscriptions) : subscriptions;
}

function localPart(subscriptions: Subscriptions): CountedSubscriptions {
  const count = (kind: TopicKind, name: string): number => subscriptions.local(kind, name).size;
  const names = (kind: TopicKind): string[] =>
    subscriptions.names(kind).filter((name) => count(kind, name) > 0);
  return { names, nameCount: (kind) => names(kind).length, count };
}
