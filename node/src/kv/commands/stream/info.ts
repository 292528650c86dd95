/** `XINFO`: what a stream consists of. */
import type { Context } from '../../declaration/command.ts';
import { Stream } from '../../collections/stream/stream.ts';
import { FIRST_ID, idText } from '../../collections/stream/stream-id.ts';
import { NO_SUCH_KEY, NOT_AN_INTEGER } from '../../error-replies.ts';
import { parseInteger } from '../../../redis/integer.ts';
import { ErrorReply, MapReply, Status } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { aboutConsumers, aboutGroups, groupsInFull } from './group-info.ts';
import { entriesOf, entryReply } from './reads.ts';
import { type Arities, noSuchGroup, parseSubcommand, wrongOptions } from './subcommands.ts';
import { blockEntries, placeInBlock } from './trim.ts';

/** Entries of a full report, unless it asks for another number. */
const FULL_COUNT = 10;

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

const ARITIES: Arities = {
  help: [0, 0],
  stream: [1, Number.POSITIVE_INFINITY],
  groups: [1, 1],
  consumers: [2, 2],
};

export function about(keyspace: Keyspace, args: readonly string[], { nowMs }: Context): Reply {
  const subcommand = parseSubcommand('XINFO', ARITIES, args);
  if (subcommand instanceof ErrorReply) return subcommand;
  if (subcommand === 'help') return HELP;
  const stream = new Stream(keyspace, args[1] as string);
  if (!stream.exists) return NO_SUCH_KEY;
  if (subcommand === 'stream') return aboutStream(keyspace, stream, args);
  if (subcommand === 'groups') return aboutGroups(keyspace, stream);
  const group = stream.group(args[2] as string);
  return group === undefined ? noSuchGroup(args) : aboutConsumers(keyspace, group, nowMs);
}

function aboutStream(keyspace: Keyspace, stream: Stream, args: readonly string[]): Reply {
  const options = args.slice(2).map((word) => word.toUpperCase());
  if (options.length === 0) {
    const [first, last] = [stream.at(0), stream.at(stream.length - 1)];
    return new MapReply([
      ...figures(keyspace, stream),
      ['groups', stream.groupCount],
      ['first-entry', first === undefined ? null : entryReply(first)],
      ['last-entry', last === undefined ? null : entryReply(last)],
    ]);
  }
  const isWellFormed = options.length === 1 || (options.length === 3 && options[1] === 'COUNT');
  if (options[0] !== 'FULL' || !isWellFormed) return wrongOptions('XINFO', args);
  const count = parseInteger(options[2] ?? String(FULL_COUNT));
  if (count === undefined) return NOT_AN_INTEGER;
  // 0 is all of them.
  const countMax = count === 0 ? Number.POSITIVE_INFINITY : count < 0 ? FULL_COUNT : Number(count);
  return new MapReply([
    ...figures(keyspace, stream),
    ['entries', entriesOf(keyspace, stream, 0, Math.min(stream.length, countMax), 1)],
    ['groups', groupsInFull(keyspace, stream, Math.min(countMax, Number.MAX_SAFE_INTEGER))],
  ]);
}

/** Redis keeps entries in a tree of blocks. Here they are those by which `~` trims. */
function figures(keyspace: Keyspace, stream: Stream): (readonly [string, Reply])[] {
  const { length, added } = stream;
  const size = blockEntries(keyspace);
  const blocks = length === 0 ? 0 : Math.ceil((placeInBlock(stream, size) + length) / size);
  return [
    ['length', length],
    ['radix-tree-keys', blocks],
    ['radix-tree-nodes', blocks + 1],
    ['last-generated-id', idText(stream.lastId)],
    ['max-deleted-entry-id', idText(stream.highestDeletedId)],
    ['entries-added', added],
    ['recorded-first-entry-id', idText(stream.at(0)?.id ?? FIRST_ID)],
  ];
}
