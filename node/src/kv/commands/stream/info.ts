/** `XINFO` describes a stream, its groups and their consumers. */
import { MapReply, type Reply, Status } from '../../../../lib/redis/reply.ts';
import { FIRST_ID, idText } from '../../collections/stream/stream-id.ts';
import { Stream } from '../../collections/stream/stream.ts';
import { ArgumentReader, refuse } from '../../declaration/argument-reader.ts';
import type { Command, Context } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { NO_SUCH_KEY } from '../../error-replies.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { dispatch, handler, invalidOptions } from '../support/subcommands.ts';
import { entriesFrom, entryReply } from './entry-replies.ts';
import { describeConsumers, describeGroups, describeGroupsInFull } from './group-info.ts';
import { requireGroup } from './groups.ts';
import { describeProducers } from './idempotence.ts';
import { countBlocks } from './trim.ts';

export const STREAM_INFO_COMMANDS: readonly Command[] = [
  command({
    syntax: 'XINFO subcommand [arg ...]',
    summary: 'Inspect a stream',
    group: 'stream',
    code: 408,
    flags: ['readonly'],
    subcommands: [
      {
        syntax: 'STREAM key [FULL [COUNT count]]',
        summary: 'Describe a stream',
        keys: [keyAt(2, 'RO access')],
      },
      { syntax: 'GROUPS key', summary: 'Describe the groups of a stream', keys: [keyAt(2, 'RO access')] },
      {
        syntax: 'CONSUMERS key group',
        summary: 'Describe the consumers of a group',
        keys: [keyAt(2, 'RO access')],
        tips: ['nondeterministic_output'],
      },
    ],
    run: (keyspace, args, context) => dispatch('XINFO', SUBCOMMANDS, keyspace, args, context),
  }),
];

const SUBCOMMANDS = new Map([
  ['stream', handler(1, Number.POSITIVE_INFINITY, describeStream)],
  ['groups', handler(1, 1, (keyspace, [, key]) => describeGroups(keyspace, openExisting(keyspace, key)))],
  [
    'consumers',
    handler(2, 2, (keyspace, [, key, groupName], { nowMs }) =>
      describeConsumers(keyspace, requireGroup(openExisting(keyspace, key), key, groupName), nowMs),
    ),
  ],
  ['help', handler(0, 0, () => HELP)],
]);

const HELP = [
  'XINFO <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
  'CONSUMERS <key> <groupname>',
  '    Show consumers of <groupname>.',
  'GROUPS <key>',
  '    Show the stream consumer groups.',
  'STREAM <key> [FULL [COUNT <count>]',
  '    Show information about the stream.',
  'HELP',
  '    Prints this help.',
].map((line) => new Status(line));

/** The number of entries that `FULL` lists by default. */
const FULL_COUNT = 10;

function openExisting(keyspace: Keyspace, key: string): Stream {
  const stream = new Stream(keyspace, key);
  return stream.exists ? stream : refuse(NO_SUCH_KEY);
}

function describeStream(keyspace: Keyspace, args: Arguments<2>, { nowMs }: Context): Reply {
  const [subcommand, key] = args;
  const stream = openExisting(keyspace, key);
  const reader = new ArgumentReader(args, 2);
  if (reader.remaining === 0) return summarize(keyspace, stream, nowMs);
  if (!reader.accept('FULL')) return invalidOptions('XINFO', subcommand);
  const count = reader.remaining === 2 && reader.accept('COUNT') ? Number(reader.integer()) : FULL_COUNT;
  if (reader.remaining > 0) return invalidOptions('XINFO', subcommand);
  // A count of 0 selects all entries, and a negative one the default.
  const countMax = count < 0 ? FULL_COUNT : count || Number.POSITIVE_INFINITY;
  return new MapReply([
    ...commonFields(keyspace, stream, nowMs),
    ['entries', entriesFrom(keyspace, stream, 0, Math.min(stream.length, countMax))],
    ['groups', describeGroupsInFull(keyspace, stream, Math.min(countMax, Number.MAX_SAFE_INTEGER))],
  ]);
}

function summarize(keyspace: Keyspace, stream: Stream, nowMs: number): Reply {
  const first = stream.at(0);
  const last = stream.at(stream.length - 1);
  return new MapReply([
    ...commonFields(keyspace, stream, nowMs),
    ['groups', stream.groupCount],
    ['first-entry', first === undefined ? null : entryReply(first)],
    ['last-entry', last === undefined ? null : entryReply(last)],
  ]);
}

/** Redis stores entries in a radix tree of blocks. PaxosKV reports the blocks by which `~` trims instead. */
function commonFields(keyspace: Keyspace, stream: Stream, nowMs: number): (readonly [string, Reply])[] {
  const { length, added } = stream;
  const blocks = countBlocks(keyspace, stream);
  return [
    ['length', length],
    ['radix-tree-keys', blocks],
    ['radix-tree-nodes', blocks + 1],
    ['last-generated-id', idText(stream.lastId)],
    ['max-deleted-entry-id', idText(stream.highestDeletedId)],
    ['entries-added', added],
    ['recorded-first-entry-id', idText(stream.at(0)?.id ?? FIRST_ID)],
    ...describeProducers(stream, nowMs),
  ];
}
