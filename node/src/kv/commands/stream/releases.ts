/** `XNACK` takes pending entries from their consumers, so that any other can claim them at once. */
import { addIntegers, INT64_MAX, type Integer } from '../../../../lib/redis/integer.ts';
import { ErrorReply, type Reply } from '../../../../lib/redis/reply.ts';
import type { StreamGroup } from '../../collections/stream/stream-group.ts';
import type { StreamId } from '../../collections/stream/stream-id.ts';
import { ArgumentReader, refuse } from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import { noNotifications } from '../../declaration/notifications.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { OVER_CEILING, quotable } from '../../error-replies.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { openGroup } from './delivery.ts';
import { pendingEntriesLeft, queuedEntriesLeft } from './group-room.ts';
import { idArgument } from './id-arguments.ts';
import { WorkTally } from './references.ts';

export const RELEASE_COMMANDS: readonly Command[] = [
  command({
    syntax: 'XNACK key group (SILENT|FAIL|FATAL) IDS numids id ... [RETRYCOUNT count] [FORCE]',
    summary: 'Release pending entries, so that another consumer can claim them at once',
    difference: 'From Redis 8.8',
    group: 'stream',
    code: 760,
    flags: ['write', 'fast'],
    takesJobs: true,
    keys: [keyAt(1, 'RW update')],
    notifications: noNotifications,
    run: release,
  }),
];

const INVALID_MODE = new ErrorReply('ERR mode must be SILENT, FAIL, or FATAL');
const INVALID_COUNT = new ErrorReply('ERR numids must be a positive integer');
const TOO_FEW_IDS = new ErrorReply("ERR number of IDs doesn't match numids");
const NO_IDS = new ErrorReply('ERR syntax error, expected IDS keyword');
const NEGATIVE_RETRIES = new ErrorReply('ERR Invalid RETRYCOUNT value, must be >= 0');

/** The units of work for finding an entry and rewriting its rows. */
const RELEASE_WORK = 8;

/** How each mode changes the number of deliveries. */
const MODES = {
  SILENT: (deliveries: Integer): Integer => (deliveries > 0 ? (addIntegers(deliveries, -1) as Integer) : 0),
  FAIL: (deliveries: Integer): Integer => deliveries,
  FATAL: (): Integer => INT64_MAX,
};

interface ReleaseOptions {
  readonly idTexts: readonly string[];
  /** It takes precedence over the mode. */
  readonly deliveries: Integer | undefined;
  /** Entries of the stream that are not pending become pending. */
  readonly isForced: boolean;
}

function release(keyspace: Keyspace, args: Arguments<2>): Reply {
  const { stream, group } = openGroup(keyspace, args[0], args[1]);
  const reader = new ArgumentReader(args, 2);
  const deliveriesAfter = MODES[reader.keyword(['SILENT', 'FAIL', 'FATAL'], INVALID_MODE)];
  const { idTexts, deliveries, isForced } = readOptions(reader);
  new WorkTally(keyspace).add(idTexts.length * RELEASE_WORK);
  const ids = idTexts.map((text) => idArgument(text));
  if (!hasRoom(keyspace, group, ids, isForced)) return OVER_CEILING;
  let released = 0;
  for (const id of ids) {
    const pending = group.pending(id);
    if (pending === undefined && !(isForced && stream.has(id))) continue;
    stream.release(group, id, deliveries ?? deliveriesAfter(pending?.deliveries ?? 0));
    released += 1;
  }
  if (released > 0) stream.save();
  return released;
}

/** The first release also enlarges the stream's record, by less than two entries of the queue. */
function hasRoom(
  keyspace: Keyspace,
  group: StreamGroup,
  ids: readonly StreamId[],
  isForced: boolean,
): boolean {
  const forced = isForced ? ids.filter((id) => group.pending(id) === undefined).length : 0;
  const queued = ids.length - forced + 2;
  return queued <= queuedEntriesLeft(keyspace) && forced <= pendingEntriesLeft(keyspace, true, queued);
}

/** The options may also precede the IDs. If `IDS` is repeated, the last list counts. */
function readOptions(reader: ArgumentReader): ReleaseOptions {
  let idTexts: readonly string[] | undefined;
  let deliveries: Integer | undefined;
  let isForced = false;
  while (reader.remaining > 0) {
    const hasValue = reader.remaining > 1;
    if (reader.accept('FORCE')) isForced = true;
    else if (hasValue && reader.accept('IDS'))
      idTexts = reader.take(reader.count(1, INVALID_COUNT), TOO_FEW_IDS);
    else if (hasValue && reader.accept('RETRYCOUNT')) {
      deliveries = reader.integer();
      if (deliveries < 0) refuse(NEGATIVE_RETRIES);
    } else refuse(new ErrorReply(`ERR Unrecognized XNACK option '${quotable(reader.next())}'`));
  }
  return { idTexts: idTexts ?? refuse(NO_IDS), deliveries, isForced };
}
