/**
 * Presents a stored collection to the RDB encoder. It needs only the value of the record and its sequences,
 * so it works for a keyspace, a view and a snapshot alike. Long elements are read in ranges.
 */
import type { Text } from '../../../lib/redis/rdb/encoder/pieces.ts';
import type {
  Counted,
  SourceHash,
  SourceList,
  SourceMember,
  SourceValue,
} from '../../../lib/redis/rdb/encoder/source-value.ts';
import { filterSource } from '../bloom/stored-filter.ts';
import { type Contents, packedElements } from '../pages/collection-value.ts';
import { HASH_RULES } from '../collections/hash.ts';
import { HASH_BYTES } from '../pages/named-entries.ts';
import { PackedElements } from '../collections/named/packed-elements.ts';
import { textsIn } from '../pages/entry-text.ts';
import type { StoredEntry } from '../pages/long-entry.ts';
import type { Sequence, SequenceRoot } from '../pages/sequence.ts';
import { SET_RULES } from '../collections/set.ts';
import { FewMembers } from '../collections/sorted/few-members.ts';
import { SCORE_BYTES, scoreIn } from '../collections/sorted/score-bytes.ts';
import { ManyMembers } from '../collections/sorted/sorted-members.ts';
import { isPast } from '../heap/key-record.ts';
import type { CollectionType } from '../heap/value-type.ts';
import { lazyDocumentText } from '../json/stored-document.ts';
import { UNMETERED } from '../metering/element-meter.ts';
import { countedIn, prefixedAt, rangeOf } from './entry-ranges.ts';
import { largeStream, packedStream } from './stored-stream.ts';

export type OpenSequence = (root: SequenceRoot) => Sequence;

/** Opens the sequences immediately, but reads them lazily. Fields that have expired at `atMs` are absent. */
export function storedCollection(
  type: CollectionType,
  contents: Contents,
  open: OpenSequence,
  atMs: number,
): SourceValue {
  if (type === 'json') return { type, text: lazyDocumentText(contents, open) };
  if (typeof contents === 'string') return packedCollection(type, contents, atMs);
  if (type === 'bloom') return filterSource(contents, open);
  const [entries, second, third] = contents.roots.map((root) => open(root)) as [
    Sequence,
    Sequence?,
    Sequence?,
  ];
  switch (type) {
    case 'list':
      return listOf(entries.length, (index) => entries.from(index));
    case 'set':
      return { type, ...countedIn(entries, (entry) => prefixedAt(entry, HASH_BYTES).text) };
    case 'zset':
      return { type, ...countedIn(entries, memberOf) };
    case 'hash':
      return largeHash(entries, second && third && new ManyMembers(second, third), atMs);
    default:
      return largeStream(contents.own, entries, second, third);
  }
}

function packedCollection(type: CollectionType, value: string, atMs: number): SourceValue {
  const packed = packedElements(value) as string;
  switch (type) {
    case 'list': {
      const texts = textsIn(packed);
      return listOf(texts.length, (index) => texts.slice(index));
    }
    case 'set': {
      const members = new PackedElements(SET_RULES, value, atMs, UNMETERED).all();
      return { type, ...counted(members.map(({ name }) => name)) };
    }
    case 'zset': {
      const members = new FewMembers(UNMETERED, packed);
      return { type, ...counted(members.slice(0, members.length)) };
    }
    case 'hash': {
      // The fields that expire come first, in the order of their expiry times.
      const fields = new PackedElements(HASH_RULES, value, atMs, UNMETERED).all();
      return { type, firstExpiryMs: fields[0]?.expiryMs ?? 0, ...counted(fields) };
    }
    default:
      return packedStream(packed);
  }
}

function listOf(length: number, from: (index: number) => Iterable<Text>): SourceList {
  return { type: 'list', length, all: () => from(0), from };
}

function counted<Item>(items: readonly Item[]): Counted<Item> {
  return { length: items.length, all: () => items };
}

function memberOf(entry: StoredEntry): SourceMember {
  return { member: rangeOf(entry, SCORE_BYTES, entry.length), score: scoreIn(entry.slice(0, SCORE_BYTES)) };
}

function largeHash(entries: Sequence, expiries: ManyMembers | undefined, atMs: number): SourceHash {
  const expired = expiries?.countBelow(atMs, true) ?? 0;
  const { length, all } = countedIn(entries, (entry) => {
    const { text: name, end } = prefixedAt(entry, HASH_BYTES);
    const expiryMs = expiries?.scoreOf(name.slice(0, name.length)) ?? 0;
    return isPast(expiryMs, atMs)
      ? undefined
      : { name, payload: rangeOf(entry, end, entry.length), expiryMs };
  });
  const firstExpiryMs = expiries !== undefined && expired < expiries.length ? expiries.at(expired).score : 0;
  return { type: 'hash', length: length - expired, all, firstExpiryMs };
}
