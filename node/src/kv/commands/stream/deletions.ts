/** Commands that delete entries by their IDs, with a policy for the consumer groups that refer to them. */
import { ErrorReply, type Reply } from '../../../../lib/redis/reply.ts';
import type { StreamGroup } from '../../collections/stream/stream-group.ts';
import { Stream } from '../../collections/stream/stream.ts';
import { ArgumentReader, refuse } from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import { asKeyword } from '../../declaration/keyword.ts';
import { noNotifications } from '../../declaration/notifications.ts';
import { SYNTAX_ERROR } from '../../error-replies.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { idArgument } from './id-arguments.ts';
import {
  type DeletionPolicy,
  isDeletionPolicy,
  isReferenced,
  openGroups,
  WORK,
  WorkTally,
} from './references.ts';

export const STREAM_DELETION_COMMANDS: readonly Command[] = [
  command({
    syntax: 'XDELEX key [KEEPREF|DELREF|ACKED] IDS numids id ...',
    summary: 'Delete entries, with a policy for the groups that refer to them',
    difference: 'From Redis 8.2',
    group: 'stream',
    code: 550,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW delete')],
    notifications: noNotifications,
    run(keyspace, args) {
      const stream = new Stream(keyspace, args[0]);
      const request = readRequest(new ArgumentReader(args, 1));
      return stream.exists ? deleteEntries(keyspace, stream, request) : noneFound(keyspace, request);
    },
  }),
  command({
    syntax: 'XACKDEL key group [KEEPREF|DELREF|ACKED] IDS numids id ...',
    summary: 'Acknowledge pending entries and delete them',
    difference: 'From Redis 8.2',
    group: 'stream',
    code: 551,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW update delete')],
    notifications: noNotifications,
    run(keyspace, args) {
      const [key, groupName] = args;
      const stream = new Stream(keyspace, key);
      const request = readRequest(new ArgumentReader(args, 2));
      const group = stream.group(groupName);
      if (group === undefined) return noneFound(keyspace, request);
      return deleteEntries(keyspace, stream, request, group);
    },
  }),
];

/** The reply for each ID. */
const OUTCOME = { notFound: -1, deleted: 1, referenced: 2 } as const;

const INVALID_COUNT = new ErrorReply('ERR Number of IDs must be a positive integer');
const TOO_FEW_IDS = new ErrorReply('ERR The `numids` parameter must match the number of arguments');
const NO_IDS = new ErrorReply('ERR IDS option is required');

interface DeletionRequest {
  readonly policy: DeletionPolicy;
  /** As in Redis, they are parsed only if the stream and the group exist. */
  readonly idTexts: readonly string[];
}

/** The policy may also follow the IDs. If `IDS` is repeated, the last list counts. */
function readRequest(reader: ArgumentReader): DeletionRequest {
  let policy: DeletionPolicy | undefined;
  let idTexts: readonly string[] | undefined;
  while (reader.remaining > 0) {
    const keyword = asKeyword(reader.next());
    if (policy === undefined && isDeletionPolicy(keyword)) policy = keyword;
    else if (keyword === 'IDS') idTexts = reader.take(reader.count(1, INVALID_COUNT), TOO_FEW_IDS);
    else refuse(SYNTAX_ERROR);
  }
  return { policy: policy ?? 'KEEPREF', idTexts: idTexts ?? refuse(NO_IDS) };
}

function noneFound(keyspace: Keyspace, { idTexts }: DeletionRequest): Reply {
  keyspace.chargeWork(idTexts.length / 16);
  return idTexts.map(() => OUTCOME.notFound);
}

/** With `acknowledging`, only the entries that are pending in that group are considered. */
function deleteEntries(
  keyspace: Keyspace,
  stream: Stream,
  { policy, idTexts }: DeletionRequest,
  acknowledging?: StreamGroup,
): Reply {
  const work = new WorkTally(keyspace);
  work.add(idTexts.length * WORK.removal * (acknowledging === undefined ? 1 : 2));
  const ids = idTexts.map((text) => idArgument(text));
  const groups = policy === 'KEEPREF' ? [] : openGroups(keyspace, stream, work);
  work.add(ids.length * groups.length * (policy === 'DELREF' ? WORK.removal : WORK.lookup));
  const lengthBefore = stream.length;
  let acknowledged = 0;
  const outcomes = ids.map((id) => {
    if (acknowledging !== undefined) {
      if (!acknowledging.acknowledge(id)) return OUTCOME.notFound;
      acknowledged += 1;
    }
    if (policy === 'ACKED' && isReferenced(groups, id)) return OUTCOME.referenced;
    if (policy === 'DELREF') for (const group of groups) if (group.acknowledge(id)) acknowledged += 1;
    // An entry that was still pending counts as deleted even if an earlier command has deleted it.
    return stream.delete(id) || acknowledging !== undefined ? OUTCOME.deleted : OUTCOME.notFound;
  });
  const hasDeleted = stream.length < lengthBefore;
  if (hasDeleted || acknowledged > 0) stream.save();
  if (hasDeleted) stream.notify('xdel');
  return outcomes;
}
