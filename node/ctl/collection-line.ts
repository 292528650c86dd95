/** Turns a line with elements of a collection into the Redis commands that add them. */
import { parseId } from '../src/kv/collections/stream-id.ts';
import type { CollectionType } from '../src/kv/value-type.ts';
import type { LineFields } from './line-fields.ts';

/** A command without its key, which stands between the name and the arguments. */
export type Step = readonly [name: string, ...args: string[]];

export interface CollectionPart {
  readonly type: CollectionType;
  /** The next line continues it. */
  readonly more: boolean;
  /** Those that create the consumer groups of a stream, by name. Several lines may name the same group. */
  readonly groups: ReadonlyMap<string, Step>;
  readonly steps: readonly Step[];
  /** Restores what a stream remembers of deleted entries; it must follow all entries. */
  readonly lastStep: Step | undefined;
}

const STEPS: Readonly<Record<CollectionType, (element: LineFields) => Step[]>> = {
  list: (element) => [['RPUSH', element.bytes('value')]],
  set: (element) => [['SADD', element.bytes('member')]],
  zset(element) {
    const score = element.get('score');
    if (typeof score !== 'number' && score !== 'inf' && score !== '-inf')
      throw element.bad('score', 'must be a number, "inf" or "-inf"');
    return [['ZADD', String(score), element.bytes('member')]];
  },
  hash(element) {
    const field = element.bytes('field');
    const set: Step = ['HSET', field, element.bytes('value')];
    const deadline = element.deadline();
    return deadline === undefined ? [set] : [set, ['HPEXPIREAT', digitsOf(deadline), 'FIELDS', '1', field]];
  },
  stream(entry) {
    const id = idIn(entry, 'id');
    const pairs = entry.list('fields', (pair) => [pair.bytes('field'), pair.bytes('value')]);
    if (pairs.length === 0) throw entry.bad('fields', 'must not be empty');
    const claims = entry.has('pending') ? entry.list('pending', (pending) => claimOf(pending, id)) : [];
    return [['XADD', id, ...pairs.flat()], ...claims];
  },
};

/** Throws `CommandFailure`. */
export function parseCollection(fields: LineFields): CollectionPart {
  const type = Object.keys(STEPS).find((name) => name === fields.get('type')) as CollectionType | undefined;
  if (type === undefined) throw fields.bad('type', `must be one of ${Object.keys(STEPS).join(', ')}`);
  const more = fields.get('more') ?? false;
  if (typeof more !== 'boolean') throw fields.bad('more', 'must be true or false');
  const state =
    type === 'stream' && fields.has('stream')
      ? fields.object('stream', parseStream)
      : { groups: new Map<string, Step>(), lastStep: undefined };
  return { type, more, steps: fields.list('elements', STEPS[type]).flat(), ...state };
}

/** JSON rounds the highest integers of 64 bits up to 2^63. */
export function digitsOf(integer: number): string {
  return String(integer < 2 ** 63 ? BigInt(integer) : 2n ** 63n - 1n);
}

function parseStream(stream: LineFields): Pick<CollectionPart, 'groups' | 'lastStep'> {
  const history = [
    'ENTRIESADDED',
    countIn(stream, 'entriesAdded'),
    'MAXDELETEDID',
    idIn(stream, 'maxDeletedId'),
  ];
  return {
    groups: new Map(stream.has('groups') ? stream.list('groups', groupOf) : []),
    lastStep: ['XSETID', idIn(stream, 'lastId'), ...history],
  };
}

function groupOf(group: LineFields): [string, Step] {
  const name = group.bytes('name');
  const read = group.has('entriesRead') ? ['ENTRIESREAD', countIn(group, 'entriesRead')] : [];
  return [name, ['XGROUP CREATE', name, idIn(group, 'lastId'), 'MKSTREAM', ...read]];
}

function claimOf(pending: LineFields, id: string): Step {
  const delivery = ['TIME', countIn(pending, 'deliveredAtMs'), 'RETRYCOUNT', countIn(pending, 'deliveries')];
  return [
    'XCLAIM',
    pending.bytes('group'),
    pending.bytes('consumer'),
    '0',
    id,
    ...delivery,
    'FORCE',
    'JUSTID',
  ];
}

function idIn(fields: LineFields, name: string): string {
  const id = fields.get(name);
  if (typeof id === 'string' && parseId(id) !== undefined) return id;
  throw fields.bad(name, 'must be an id such as "1700000000000-0"');
}

function countIn(fields: LineFields, name: string): string {
  const count = fields.get(name);
  if (typeof count === 'number' && Number.isInteger(count) && count >= 0) return digitsOf(count);
  throw fields.bad(name, 'must be a whole number from 0 on');
}
