/** Consumer groups of streams: the list of their commands, and `XGROUP`. */
import type { Command, Context } from '../../declaration/command.ts';
import { Stream } from '../../collections/stream/stream.ts';
import type { StreamGroup } from '../../collections/stream/stream-group.ts';
import { FIRST_ID, LAST_ID, parseId } from '../../collections/stream/stream-id.ts';
import { NOT_AN_INTEGER } from '../../error-replies.ts';
import { type Integer, parseInteger } from '../../../redis/integer.ts';
import { ErrorReply, OK, Status } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { refuseChanges } from '../support/element-limits.ts';
import { claim, claimIdle } from './claims.ts';
import { readGroup, waiting } from './group-reads.ts';
import { acknowledge, listPending } from './pending.ts';
import { type Arities, noSuchGroup, parseSubcommand, wrongOptions } from './subcommands.ts';
import { NOT_AN_ID } from './trim.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt, streamKeys } from '../../declaration/key-specs.ts';
import { noNotifications } from '../../declaration/notifications.ts';
import { refuseBlockInScript } from './reads.ts';

export const STREAM_GROUP_COMMANDS: readonly Command[] = [
  command({
    syntax: 'XGROUP subcommand [arg ...]',
    summary: 'Manage consumer groups',
    group: 'stream',
    code: 544,
    since: 3,
    flags: ['write'],
    subcommands: [
      {
        syntax: 'CREATE key group (id|$) [MKSTREAM] [ENTRIESREAD count]',
        summary: 'Create a group',
        keys: [keyAt(2, 'RW insert')],
      },
      {
        syntax: 'SETID key group (id|$) [ENTRIESREAD count]',
        summary: 'Set where a group reads on',
        keys: [keyAt(2, 'RW update')],
      },
      { syntax: 'DESTROY key group', summary: 'Delete a group', keys: [keyAt(2, 'RW delete')] },
      {
        syntax: 'CREATECONSUMER key group consumer',
        summary: 'Create a consumer',
        keys: [keyAt(2, 'RW insert')],
      },
      {
        syntax: 'DELCONSUMER key group consumer',
        summary: 'Delete a consumer',
        keys: [keyAt(2, 'RW delete')],
      },
    ],
    event: ([subcommand]) => `xgroup-${subcommand.toLowerCase()}`,
    scriptStepFactor: 2,
    growsWith: createsInGroup,
    run: manage,
  }),
  command({
    syntax:
      'XREADGROUP GROUP group consumer [COUNT count] [BLOCK milliseconds] [NOACK] STREAMS key ... id ...',
    summary: 'Deliver entries to a consumer, or wait',
    group: 'stream',
    code: 545,
    since: 3,
    flags: ['write', 'blocking'],
    keys: [streamKeys(4, 'RO access')],
    notifications: noNotifications,
    scriptStepFactor: 2,
    refuseInScript: (args) => refuseBlockInScript('xreadgroup', args),
    waiting,
    run: readGroup,
  }),
  command({
    syntax: 'XACK key group id ...',
    summary: 'Acknowledge entries',
    group: 'stream',
    code: 546,
    since: 3,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW update')],
    notifications: noNotifications,
    run: acknowledge,
  }),
  command({
    syntax: 'XPENDING key group [[IDLE milliseconds] start end count [consumer]]',
    summary: 'List entries that are not acknowledged',
    group: 'stream',
    code: 547,
    since: 3,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: listPending,
  }),
  command({
    syntax:
      'XCLAIM key group consumer min-idle-time id ... [IDLE milliseconds] [TIME unix-milliseconds] [RETRYCOUNT count] [FORCE] [JUSTID] [LASTID id]',
    summary: 'Take over pending entries',
    group: 'stream',
    code: 548,
    since: 3,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW update')],
    notifications: noNotifications,
    returnsValues: true,
    run: claim,
  }),
  command({
    syntax: 'XAUTOCLAIM key group consumer min-idle-time start [COUNT count] [JUSTID]',
    summary: 'Find idle entries and take them over',
    group: 'stream',
    code: 549,
    since: 3,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW delete')],
    notifications: noNotifications,
    returnsValues: true,
    run: claimIdle,
  }),
];

const ARITIES: Arities = {
  help: [0, 0],
  create: [3, Number.POSITIVE_INFINITY],
  setid: [3, Number.POSITIVE_INFINITY],
  destroy: [2, 2],
  createconsumer: [3, 3],
  delconsumer: [3, 3],
};

const HELP = [
  'XGROUP <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
  'CREATE <key> <group> <id|$> [MKSTREAM] [ENTRIESREAD <count>]',
  '    Add a group that reads what follows the id. MKSTREAM creates a missing stream.',
  'CREATECONSUMER <key> <group> <consumer>',
  '    Add a consumer to the group.',
  'DELCONSUMER <key> <group> <consumer>',
  '    Delete a consumer and its pending entries.',
  'DESTROY <key> <group>',
  '    Delete the group.',
  'SETID <key> <group> <id|$> [ENTRIESREAD <count>]',
  '    Let the group read what follows the id.',
  'HELP',
  '    Print this help.',
].map((line) => new Status(line));

const NO_STREAM = new ErrorReply(
  'ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the MKSTREAM option to create an empty stream automatically.',
);
const NAME_TAKEN = new ErrorReply('BUSYGROUP Consumer Group name already exists');
const NEGATIVE_READ = new ErrorReply('ERR value for ENTRIESREAD must be positive or -1');

interface GroupOptions {
  readonly createsStream: boolean;
  readonly entriesRead: Integer | undefined;
}

/** Whether an `XGROUP` makes the data larger. The others are allowed over the quota. */
function createsInGroup([subcommand = '']: readonly string[]): boolean {
  return subcommand.toLowerCase().startsWith('create');
}

function manage(keyspace: Keyspace, args: readonly string[], { nowMs }: Context): Reply {
  const subcommand = parseSubcommand('XGROUP', ARITIES, args);
  if (subcommand instanceof ErrorReply) return subcommand;
  if (subcommand === 'help') return HELP;
  const options = parseOptions(subcommand, args);
  if (options instanceof ErrorReply) return options;
  const [, key = '', name = '', operand = ''] = args;
  const stream = new Stream(keyspace, key);
  if (!stream.exists && !options.createsStream) return NO_STREAM;
  keyspace.chargeWork(4);
  if (subcommand === 'create') return create(stream, name, operand, options);
  const group = stream.group(name);
  if (group === undefined) return subcommand === 'destroy' ? 0 : noSuchGroup(args);
  switch (subcommand) {
    case 'setid':
      return move(stream, group, operand, options);
    case 'createconsumer':
      return createConsumer(stream, group, operand, nowMs);
    case 'delconsumer':
      return deleteConsumer(keyspace, stream, group, operand);
    default:
      group.destroy();
      stream.save();
      return 1;
  }
}

function parseOptions(subcommand: string, args: readonly string[]): GroupOptions | ErrorReply {
  let createsStream = false;
  let entriesRead: Integer | undefined;
  for (let index = 4; index < args.length; index += 1) {
    const name = (args[index] as string).toUpperCase();
    if (name === 'MKSTREAM' && subcommand === 'create') createsStream = true;
    else if (name === 'ENTRIESREAD' && index + 1 < args.length) {
      index += 1;
      const count = parseInteger(args[index] as string);
      if (count === undefined) return NOT_AN_INTEGER;
      if (count < -1) return NEGATIVE_READ;
      entriesRead = count === -1 ? undefined : count;
    } else return wrongOptions('XGROUP', args);
  }
  return { createsStream, entriesRead };
}

function create(stream: Stream, name: string, id: string, { entriesRead }: GroupOptions): Reply {
  const lastId = id === '$' ? stream.lastId : parseId(id);
  if (lastId === undefined) return NOT_AN_ID;
  if (stream.group(name) !== undefined) return NAME_TAKEN;
  stream.createGroup(name, { lastId, entriesRead });
  stream.save();
  return OK;
}

function move(stream: Stream, group: StreamGroup, id: string, { entriesRead }: GroupOptions): Reply {
  const lastId = id === '$' ? stream.lastId : id === '-' ? FIRST_ID : id === '+' ? LAST_ID : parseId(id);
  if (lastId === undefined) return NOT_AN_ID;
  group.moveTo({ lastId, entriesRead });
  stream.save();
  return OK;
}

function createConsumer(stream: Stream, group: StreamGroup, name: string, nowMs: number): Reply {
  if (group.consumer(name) !== undefined) return 0;
  group.createConsumer(name, nowMs);
  stream.save();
  return 1;
}

function deleteConsumer(keyspace: Keyspace, stream: Stream, group: StreamGroup, name: string): Reply {
  const consumer = group.consumer(name);
  if (consumer === undefined) return 0;
  const count = group.pendingCount(consumer);
  const refusal = count === group.pendingCount() ? undefined : refuseChanges(keyspace, count);
  if (refusal !== undefined) return refusal;
  group.deleteConsumer(consumer);
  stream.save();
  return count;
}
