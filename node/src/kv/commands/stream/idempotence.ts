/** With `IDMP` or `IDMPAUTO`, `XADD` adds a message only once, however often its producer sends it. */
import { createHash } from 'node:crypto';
import { DEFAULT_RETENTION } from '../../../../lib/redis/rdb/stream-producers.ts';
import { ErrorReply, limitError, OK, type Reply } from '../../../../lib/redis/reply.ts';
import type { StreamId } from '../../collections/stream/stream-id.ts';
import {
  DURATION_SECONDS_MAX,
  MESSAGES_MAX,
  NAME_BYTES_MAX,
} from '../../collections/stream/stream-producers.ts';
import { Stream } from '../../collections/stream/stream.ts';
import { ArgumentReader, refuse } from '../../declaration/argument-reader.ts';
import type { Command, Context } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import { asKeyword } from '../../declaration/keyword.ts';
import { noNotifications } from '../../declaration/notifications.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { NO_SUCH_KEY } from '../../error-replies.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { COST, COST_OF_WORK } from '../../work/long-work.ts';
import { idArgument } from './id-arguments.ts';
import { WorkTally } from './references.ts';

export const IDEMPOTENCE_COMMANDS: readonly Command[] = [
  command({
    syntax: 'XCFGSET key [IDMP-DURATION seconds] [IDMP-MAXSIZE count]',
    summary: 'Set for how long a stream recognizes repeated messages',
    difference: 'From Redis 8.6',
    group: 'stream',
    code: 761,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW update')],
    notifications: noNotifications,
    run: configure,
  }),
  command({
    syntax: 'XIDMPRECORD key producer message id',
    summary: 'Remember an existing entry as the message of a producer',
    difference: 'From Redis 8.6',
    group: 'stream',
    code: 762,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW update')],
    notifications: noNotifications,
    run: record,
  }),
];

const REPEATED_OPTION = new ErrorReply('ERR syntax error, IDMP/IDMPAUTO specified multiple times');
export const NEEDS_GENERATED_ID = new ErrorReply(
  'ERR syntax error, IDMP/IDMPAUTO can be used only with auto-generated IDs',
);
const NO_SETTING = new ErrorReply('ERR At least one parameter must be specified');
const NO_SUCH_ENTRY = new ErrorReply('ERR No such message in stream');
const OTHER_ENTRY = new ErrorReply('ERR IID already exists for this producer with a different stream ID');
const NAME_TOO_LONG = limitError(
  `ERR the producer ID or the idempotent ID is too long: each holds at most ${NAME_BYTES_MAX} bytes, so use a hash of it`,
);

/** The units of work for adding or deleting the rows of one message. */
const MESSAGE_WORK = 8;
/** A long value is hashed in parts of this size, so that it is not copied as a whole. */
const HASHED_BYTES = 64 * 1024;
const DIGEST_BYTES = 16;

export interface Idempotence {
  readonly producer: string;
  /** It is undefined for `IDMPAUTO`, which derives it from the fields. */
  readonly message: string | undefined;
}

/** Whether the reader is at `IDMP` or `IDMPAUTO`, and the values of the option follow. */
export function isAtIdempotence(reader: ArgumentReader): boolean {
  const keyword = asKeyword(reader.peek());
  return keyword === 'IDMP' ? reader.remaining > 2 : keyword === 'IDMPAUTO' && reader.remaining > 1;
}

export function readIdempotence(reader: ArgumentReader, previous: Idempotence | undefined): Idempotence {
  if (previous !== undefined) refuse(REPEATED_OPTION);
  const keyword = asKeyword(reader.next());
  const read = (what: string): string =>
    checkedName(reader.next(), `syntax error, ${keyword} requires a non-empty ${what} ID`);
  return { producer: read('producer'), message: keyword === 'IDMP' ? read('idempotent') : undefined };
}

function checkedName(name: string, ifEmpty: string): string {
  if (name === '') refuse(new ErrorReply(`ERR ${ifEmpty}`));
  return name.length > NAME_BYTES_MAX ? refuse(NAME_TOO_LONG) : name;
}

export interface ProducedMessage {
  readonly producer: string;
  readonly name: string;
}

/** Must be called before the first change. */
export function identify(
  keyspace: Keyspace,
  { producer, message }: Idempotence,
  fields: readonly string[],
): ProducedMessage {
  const work = new WorkTally(keyspace);
  work.add(MESSAGE_WORK);
  if (message !== undefined) return { producer, name: message };
  const bytes = fields.reduce((sum, { length }) => sum + length, 0);
  work.add(fields.length + (bytes * COST.hashedByte) / COST_OF_WORK);
  return { producer, name: digestOf(fields) };
}

/** Adds up the digests of the pairs, so that their order does not matter, as in Redis. */
export function digestOf(fields: readonly string[]): string {
  let sum = 0n;
  for (let index = 0; index < fields.length; index += 2) {
    const hash = createHash('sha256');
    for (const text of fields.slice(index, index + 2)) {
      hash.update(`${text.length}:`);
      for (let at = 0; at < text.length; at += HASHED_BYTES)
        hash.update(text.slice(at, at + HASHED_BYTES), 'latin1');
    }
    sum = BigInt.asUintN(8 * DIGEST_BYTES, sum + BigInt(`0x${hash.digest('hex')}`));
  }
  return Buffer.from(sum.toString(16).padStart(2 * DIGEST_BYTES, '0'), 'hex').latin1Slice();
}

/** If the stream knows the message, this counts the duplicate, saves the stream and returns the entry's ID. */
export function takeDuplicate(stream: Stream, message: ProducedMessage, nowMs: number): StreamId | undefined {
  const id = stream.producers?.find(message.producer, message.name, nowMs);
  if (id === undefined) return undefined;
  stream.openProducers().increment('duplicates');
  stream.save();
  return id;
}

export function rememberMessage(
  keyspace: Keyspace,
  stream: Stream,
  { producer, name }: ProducedMessage,
  id: StreamId,
  nowMs: number,
): void {
  const producers = stream.openProducers();
  keyspace.chargeWork(MESSAGE_WORK * (1 + producers.sweep(nowMs)));
  producers.remember(producer, { name, id });
  producers.increment('added');
}

/** The fields of `XINFO STREAM`. Some clients fail on unknown fields, so other streams do not get them. */
export function describeProducers({ producers }: Stream, nowMs: number): (readonly [string, Reply])[] {
  if (producers === undefined) return [];
  const { durationSeconds, messagesMax, added, duplicates } = producers.state;
  const live = producers.countLive(nowMs);
  return [
    ['idmp-duration', durationSeconds],
    ['idmp-maxsize', messagesMax],
    ['pids-tracked', live.producers],
    ['iids-tracked', live.messages],
    ['iids-added', added],
    ['iids-duplicates', duplicates],
  ];
}

/** As in Redis, a change of a setting makes the stream forget all messages. */
function configure(keyspace: Keyspace, args: Arguments<1>): Reply {
  const stream = new Stream(keyspace, args[0]);
  if (!stream.exists) return NO_SUCH_KEY;
  if (args.length === 1) return NO_SETTING;
  const before = stream.producers?.state ?? DEFAULT_RETENTION;
  const {
    'IDMP-DURATION': durationSeconds = before.durationSeconds,
    'IDMP-MAXSIZE': messagesMax = before.messagesMax,
  } = new ArgumentReader(args, 1).options({
    'IDMP-DURATION': settingReader('IDMP-DURATION', DURATION_SECONDS_MAX, 'seconds'),
    'IDMP-MAXSIZE': settingReader('IDMP-MAXSIZE', MESSAGES_MAX, 'entries'),
  });
  keyspace.chargeWork(MESSAGE_WORK);
  const producers = stream.openProducers();
  if (durationSeconds !== before.durationSeconds || messagesMax !== before.messagesMax) producers.forgetAll();
  producers.state = { ...producers.state, durationSeconds, messagesMax };
  stream.save();
  return OK;
}

/** The reader serves one request, in which its option may occur once. */
function settingReader(name: string, max: number, unit: string): (reader: ArgumentReader) => number {
  let isGiven = false;
  return (reader) => {
    if (isGiven) refuse(new ErrorReply(`ERR ${name} specified multiple times`));
    isGiven = true;
    const value = reader.integer();
    if (value < 1 || value > max) refuse(new ErrorReply(`ERR ${name} must be between 1 and ${max} ${unit}`));
    return Number(value);
  };
}

function record(keyspace: Keyspace, [key, producer, name, idText]: Arguments<4>, { nowMs }: Context): Reply {
  const stream = new Stream(keyspace, key);
  if (!stream.exists) return NO_SUCH_KEY;
  const id = idArgument(idText);
  checkedName(producer, 'producer ID must be non-empty');
  checkedName(name, 'idempotent ID must be non-empty');
  if (!stream.has(id)) return NO_SUCH_ENTRY;
  const knownId = stream.producers?.find(producer, name, nowMs);
  if (knownId !== undefined) return knownId === id ? OK : OTHER_ENTRY;
  rememberMessage(keyspace, stream, { producer, name }, id, nowMs);
  stream.save();
  return OK;
}
