/** The commands that look items up in a Bloom filter, or describe it. */
import { type FilterHeader, totalOf } from '../../../../lib/redis/bloom/filter-header.ts';
import { ErrorReply, MapReply, ProtocolReply, type Reply, Status } from '../../../../lib/redis/reply.ts';
import { hashItem } from '../../bloom/item-hash.ts';
import { StoredFilter } from '../../bloom/stored-filter.ts';
import { type Command, wrongArity } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import { asKeyword } from '../../declaration/keyword.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import type { Steps } from '../../work/long-work.ts';
import { lookupCost, NO, NOT_FOUND, runSteps, single, YES } from './filter-steps.ts';

const READ = { group: 'bloom', difference: 'From Redis 8.0', flags: ['readonly', 'fast'] } as const;

export const FILTER_READ_COMMANDS: readonly Command[] = [
  command({
    ...READ,
    syntax: 'BF.EXISTS key item',
    summary: 'Check whether an item may have been added to a Bloom filter',
    code: 774,
    keys: [keyAt(1, 'RO access')],
    run(keyspace, [key, item]) {
      const filter = filterOrNothing(keyspace, key);
      if (filter === undefined) return NO;
      return runSteps(keyspace, lookupCost(filter.header, [item]), single(findAll(filter, [item])));
    },
  }),
  command({
    ...READ,
    syntax: 'BF.MEXISTS key item [item ...]',
    summary: 'Check whether items may have been added to a Bloom filter',
    code: 775,
    keys: [keyAt(1, 'RO access')],
    run(keyspace, args) {
      const filter = filterOrNothing(keyspace, args[0]);
      const items = args.slice(1);
      if (filter === undefined) return items.map(() => NO);
      return runSteps(keyspace, lookupCost(filter.header, items), findAll(filter, items), items.length);
    },
  }),
  command({
    ...READ,
    syntax: 'BF.INFO key [(CAPACITY|SIZE|FILTERS|ITEMS|EXPANSION)]',
    summary: 'Describe a Bloom filter',
    code: 776,
    keys: [keyAt(1, 'RO')],
    run: describe,
  }),
  command({
    ...READ,
    syntax: 'BF.CARD key',
    summary: 'Count the items that a Bloom filter has accepted as new',
    code: 777,
    keys: [keyAt(1, 'RO')],
    run(keyspace, [key]) {
      const filter = StoredFilter.open(keyspace, key);
      return filter === undefined ? 0 : totalOf(filter.header, 'items');
    },
  }),
];

const UNKNOWN_FIELD = new ErrorReply('Invalid information value');

/** What Redis adds to the bytes of the layers in the size of a filter. */
const FILTER_OVERHEAD_BYTES = 32;
const LAYER_OVERHEAD_BYTES = 64;

interface Field {
  readonly keyword: string;
  readonly name: Status;
  readonly of: (header: FilterHeader) => number | null;
}

const FIELDS: readonly Field[] = [
  { keyword: 'CAPACITY', name: new Status('Capacity'), of: (header) => totalOf(header, 'capacity') },
  { keyword: 'SIZE', name: new Status('Size'), of: reportedBytes },
  { keyword: 'FILTERS', name: new Status('Number of filters'), of: ({ layers }) => layers.length },
  {
    keyword: 'ITEMS',
    name: new Status('Number of items inserted'),
    of: (header) => totalOf(header, 'items'),
  },
  {
    keyword: 'EXPANSION',
    name: new Status('Expansion rate'),
    of: ({ scales, expansion }) => (scales ? expansion : null),
  },
];

/** As in Redis, a key of another type has no items. */
function filterOrNothing(keyspace: Keyspace, key: string): StoredFilter | undefined {
  return keyspace.find(key)?.type === 'bloom' ? StoredFilter.open(keyspace, key) : undefined;
}

function* findAll(filter: StoredFilter, items: readonly string[]): Steps<readonly Reply[]> {
  const answers: Reply[] = [];
  for (const item of items) answers.push((yield* filter.has(yield* hashItem(item, filter.work))) ? YES : NO);
  return answers;
}

function describe(keyspace: Keyspace, args: Arguments<1>): Reply {
  if (args.length > 2) return wrongArity('bf.info');
  const header = StoredFilter.open(keyspace, args[0])?.header;
  if (header === undefined) return NOT_FOUND;
  if (args.length === 1) return new MapReply(FIELDS.map(({ name, of }) => [name, of(header)]));
  const field = FIELDS.find(({ keyword }) => keyword === asKeyword(args[1]));
  if (field === undefined) return UNKNOWN_FIELD;
  const value = field.of(header);
  return new ProtocolReply([value], new MapReply([[field.name, value]]));
}

function reportedBytes(header: FilterHeader): number {
  return FILTER_OVERHEAD_BYTES + header.layers.length * LAYER_OVERHEAD_BYTES + totalOf(header, 'bytes');
}
