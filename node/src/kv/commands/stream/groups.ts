/** `XGROUP` creates and deletes the consumer groups of a stream, and their consumers. */
import type { Integer } from '../../../../lib/redis/integer.ts';
import { ErrorReply, OK, type Reply, Status } from '../../../../lib/redis/reply.ts';
import type { StreamGroup } from '../../collections/stream/stream-group.ts';
import { FIRST_ID } from '../../collections/stream/stream-id.ts';
import { Stream } from '../../collections/stream/stream.ts';
import { ArgumentReader, refuse } from '../../declaration/argument-reader.ts';
import type { Command, Context } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { quotable } from '../../error-replies.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { refuseChanges } from '../support/element-limits.ts';
import { dispatch, handler, invalidOptions } from '../support/subcommands.ts';
import { idArgument, inclusiveBound } from './id-arguments.ts';

export const STREAM_GROUP_COMMANDS: readonly Command[] = [
  command({
    syntax: 'XGROUP subcommand [arg ...]',
    summary: 'Manage consumer groups',
    group: 'stream',
    code: 544,
    flags: ['write'],
    subcommands: [
      {
        syntax: 'CREATE key group (id|$) [MKSTREAM] [ENTRIESREAD count]',
        summary: 'Create a group',
        keys: [keyAt(2, 'RW insert')],
      },
      {
        syntax: 'SETID key group (id|$) [ENTRIESREAD count]',
        summary: 'Set the last delivered ID of a group',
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
    growsWith: ([subcommand]) => subcommand.toLowerCase().startsWith('create'),
    run: (keyspace, args, context) => dispatch('XGROUP', SUBCOMMANDS, keyspace, args, context),
  }),
];

const SUBCOMMANDS = new Map([
  ['create', handler(3, Number.POSITIVE_INFINITY, createGroup)],
  ['setid', handler(3, Number.POSITIVE_INFINITY, setLastDelivered)],
  ['destroy', handler(2, 2, destroyGroup)],
  ['createconsumer', handler(3, 3, createConsumer)],
  ['delconsumer', handler(3, 3, deleteConsumer)],
  ['help', handler(0, 0, () => HELP)],
]);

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

function createGroup(keyspace: Keyspace, args: Arguments<4>): Reply {
  const [, key, groupName, id] = args;
  const { createsStream, entriesRead } = parseOptions(args, 'may create');
  const stream = openStream(keyspace, key, createsStream);
  const lastId = id === '$' ? stream.lastId : idArgument(id);
  if (stream.group(groupName) !== undefined) return NAME_TAKEN;
  stream.createGroup(groupName, { lastId, entriesRead });
  stream.save();
  return OK;
}

function setLastDelivered(keyspace: Keyspace, args: Arguments<4>): Reply {
  const [, key, groupName, id] = args;
  const { entriesRead } = parseOptions(args, 'must exist');
  const stream = openStream(keyspace, key);
  const group = requireGroup(stream, key, groupName);
  group.moveTo({ lastId: id === '$' ? stream.lastId : inclusiveBound(id, FIRST_ID), entriesRead });
  stream.save();
  return OK;
}

function destroyGroup(keyspace: Keyspace, [, key, groupName]: Arguments<3>): Reply {
  const stream = openStream(keyspace, key);
  const group = stream.group(groupName);
  if (group === undefined) return 0;
  group.destroy();
  stream.save();
  return 1;
}

function createConsumer(
  keyspace: Keyspace,
  [, key, groupName, consumerName]: Arguments<4>,
  { nowMs }: Context,
): Reply {
  const stream = openStream(keyspace, key);
  const group = requireGroup(stream, key, groupName);
  if (group.consumer(consumerName) !== undefined) return 0;
  group.createConsumer(consumerName, nowMs);
  stream.save();
  return 1;
}

/** Returns the number of pending entries that the consumer had. */
function deleteConsumer(keyspace: Keyspace, [, key, groupName, consumerName]: Arguments<4>): Reply {
  const stream = openStream(keyspace, key);
  const group = requireGroup(stream, key, groupName);
  const consumer = group.consumer(consumerName);
  if (consumer === undefined) return 0;
  const count = group.pendingCount(consumer);
  const refusal = count === group.pendingCount() ? undefined : refuseChanges(keyspace, count);
  if (refusal !== undefined) return refusal;
  group.deleteConsumer(consumer);
  stream.save();
  return count;
}

interface GroupOptions {
  readonly createsStream: boolean;
  /** It is undefined if the number is unknown, which a request expresses with -1. */
  readonly entriesRead: Integer | undefined;
}

/** An option without its value gets the same error as an unknown one. */
function parseOptions(args: Arguments<4>, stream: 'may create' | 'must exist'): GroupOptions {
  const [subcommand] = args;
  const reader = new ArgumentReader(args, 4);
  let createsStream = false;
  let entriesRead: Integer = -1;
  while (reader.remaining > 0) {
    if (stream === 'may create' && reader.accept('MKSTREAM')) createsStream = true;
    else if (reader.remaining > 1 && reader.accept('ENTRIESREAD')) {
      entriesRead = reader.integer();
      if (entriesRead < -1) refuse(NEGATIVE_READ);
    } else refuse(invalidOptions('XGROUP', subcommand));
  }
  return { createsStream, entriesRead: entriesRead === -1 ? undefined : entriesRead };
}

/** Also charges the work that all subcommands have in common. */
function openStream(keyspace: Keyspace, key: string, mayCreate = false): Stream {
  const stream = new Stream(keyspace, key);
  if (!stream.exists && !mayCreate) refuse(NO_STREAM);
  keyspace.chargeWork(4);
  return stream;
}

/** Refuses the command with the error of `XGROUP` and `XINFO` if there is no such group. */
export function requireGroup(stream: Stream, key: string, groupName: string): StreamGroup {
  const group = stream.group(groupName);
  if (group !== undefined) return group;
  return refuse(
    new ErrorReply(`NOGROUP No such consumer group '${quotable(groupName)}' for key name '${quotable(key)}'`),
  );
}
