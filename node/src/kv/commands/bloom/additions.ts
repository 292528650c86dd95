/** The commands that create Bloom filters and add items. As in Redis, they have no keyspace events. */
import { type FilterHeader, LAYERS_MAX, type Layer } from '../../../../lib/redis/bloom/filter-header.ts';
import { ErrorReply, type Reply } from '../../../../lib/redis/reply.ts';
import { FILTER_COST } from '../../bloom/filter-work.ts';
import { hashItem } from '../../bloom/item-hash.ts';
import { nextLayer } from '../../bloom/layers.ts';
import { StoredFilter } from '../../bloom/stored-filter.ts';
import type { Command } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import { noNotifications } from '../../declaration/notifications.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { RefusedCommand } from '../../refused-command.ts';
import type { LongWork, Steps } from '../../work/long-work.ts';
import { createEmpty, lookupCost, NO, NOT_FOUND, runSteps, single, YES } from './filter-steps.ts';
import { DEFAULT_OPTIONS, headerFor, type Insertion, readInsertion, readReservation } from './options.ts';

const WRITE = { group: 'bloom', notifications: noNotifications } as const;

export const FILTER_ADDITION_COMMANDS: readonly Command[] = [
  command({
    ...WRITE,
    syntax: 'BF.RESERVE key error-rate capacity [EXPANSION expansion] [NONSCALING]',
    summary: 'Create an empty Bloom filter',
    difference: 'From Redis 8.0; see [Bloom filters](bloom.md)',
    code: 770,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW insert')],
    run(keyspace, args) {
      const options = readReservation(args);
      if (keyspace.findOf('bloom', args[0]) !== undefined) return KEY_EXISTS;
      return createEmpty(keyspace, args[0], headerFor(options));
    },
  }),
  command({
    ...WRITE,
    syntax: 'BF.ADD key item',
    summary: 'Add an item to a Bloom filter',
    difference: 'From Redis 8.0',
    code: 771,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW access insert')],
    run: (keyspace, [key, item]) =>
      insert(keyspace, key, { options: DEFAULT_OPTIONS, items: [item] }, single),
  }),
  command({
    ...WRITE,
    syntax: 'BF.MADD key item [item ...]',
    summary: 'Add items to a Bloom filter',
    difference: 'From Redis 8.0',
    code: 772,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW access insert')],
    run: (keyspace, args) => insert(keyspace, args[0], { options: DEFAULT_OPTIONS, items: args.slice(1) }),
  }),
  command({
    ...WRITE,
    syntax:
      'BF.INSERT key [CAPACITY capacity] [ERROR error-rate] [EXPANSION expansion] [NOCREATE] [NONSCALING] ITEMS item [item ...]',
    summary: 'Add items to a Bloom filter, with options for creating it',
    difference: 'From Redis 8.0',
    code: 773,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW access insert')],
    run: (keyspace, args) => insert(keyspace, args[0], readInsertion(args)),
  }),
];

const KEY_EXISTS = new ErrorReply('ERR item exists');
const FULL = new ErrorReply('ERR non scaling filter is full');
const CANNOT_GROW = new ErrorReply('ERR problem inserting into filter');

function insert(
  keyspace: Keyspace,
  key: string,
  { options, items }: Insertion,
  toReply: (steps: Steps<readonly Reply[]>) => Steps = (steps) => steps,
): Reply | LongWork {
  const existing = StoredFilter.open(keyspace, key);
  const header = existing?.header ?? (options && headerFor(options));
  if (header === undefined) return NOT_FOUND;
  const creationCost =
    existing === undefined ? (header.layers[0] as Layer).bytes * FILTER_COST.allocatedByte : 0;
  const steps = addAll(keyspace, existing ?? StoredFilter.create(keyspace, key, header), items);
  return runSteps(keyspace, creationCost + additionCost(header, items), toReply(steps), items.length);
}

/** An upper estimate. It is infinite if the filter may gain more than one layer. */
function additionCost(header: FilterHeader, items: readonly string[]): number {
  const last = header.layers.at(-1) as Layer;
  const cost = lookupCost(header, items) + items.length * last.hashes * FILTER_COST.setBit;
  const excess = last.items + items.length - last.capacity;
  if (excess <= 0 || !header.scales) return cost;
  const { capacity, bytes, hashes } = nextLayer(header);
  if (excess > capacity) return Infinity;
  return (
    cost + bytes * FILTER_COST.allocatedByte + excess * hashes * (FILTER_COST.testedBit + FILTER_COST.setBit)
  );
}

/**
 * The reply ends with the first error. A limit fails the whole command if no item has been added yet, or if
 * the enclosing transaction or script takes the items back.
 */
function* addAll(
  keyspace: Keyspace,
  target: StoredFilter | Steps<StoredFilter>,
  items: readonly string[],
): Steps<readonly Reply[]> {
  const filter = target instanceof StoredFilter ? target : yield* target;
  const answers: Reply[] = [];
  let limit: RefusedCommand | undefined;
  try {
    for (const item of items) {
      const answer = yield* add(filter, item);
      answers.push(answer);
      if (answer instanceof ErrorReply) break;
    }
  } catch (error) {
    if (!(error instanceof RefusedCommand)) throw error;
    limit = error;
  }
  const hasAdded = answers.includes(YES);
  if (hasAdded) filter.save();
  else filter.discard();
  if (limit === undefined) return answers;
  if (!hasAdded || keyspace.atomicUnit.rollsBackAtLimit) throw limit;
  answers.push(limit.reply);
  return answers;
}

/** It changes the filter only if it returns `YES`. */
function* add(filter: StoredFilter, item: string): Steps {
  const hash = yield* hashItem(item, filter.work);
  if (yield* filter.has(hash)) return NO;
  const { header, lastLayer } = filter;
  if (lastLayer.items >= lastLayer.capacity) {
    if (!header.scales) return FULL;
    const layer = nextLayer(header);
    if (layer.errorRate === 0 || header.layers.length === LAYERS_MAX) return CANNOT_GROW;
    yield* filter.addLayer(layer);
  }
  filter.add(hash);
  return YES;
}
