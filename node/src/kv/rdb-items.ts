/** Presents the records and the function libraries of a store as the items of an RDB file. */
import type { FileItem } from '../../lib/redis/rdb/encoder/file.ts';
import type { SourceValue } from '../../lib/redis/rdb/encoder/source-value.ts';
import { contentsOfValue } from './pages/collection-value.ts';
import type { DatabaseView } from './database/database-view.ts';
import type { StoreView } from './database/store-view.ts';
import { piecesPlace, StringPieces } from './database/strings/string-pieces.ts';
import { type OpenSequence, storedCollection } from './dump/stored-value.ts';
import { isPast, type RecordImage } from './heap/key-record.ts';
import { codeOfLibrary } from './scripts/libraries.ts';
import type { DefinitionImage } from './state/definitions.ts';

export type StoredKey = Pick<RecordImage, 'key' | 'type' | 'value' | 'expiresAtMs'>;

/** Keys and hash fields that have expired at `atMs` are left out. A view can be read only once. */
export function* itemsOfView(view: StoreView, atMs: number): Generator<FileItem> {
  yield* libraryItems(view.definitions);
  for (const database of view.databases) yield* itemsOfDatabase(database, database.header.index, atMs);
}

/** The items name the database `index`. */
export function* itemsOfDatabase(view: DatabaseView, index: number, atMs: number): Generator<FileItem> {
  const open = view.sequenceOpener();
  for (let image = view.next(); image !== undefined; image = view.next())
    yield keyItem(index, image, open, atMs);
}

export function libraryItems(definitions: readonly DefinitionImage[]): FileItem[] {
  return definitions
    .filter(([kind]) => kind === 'library')
    .map(([, , text]) => ({ library: codeOfLibrary(text) }));
}

export function keyItem(database: number, stored: StoredKey, open: OpenSequence, atMs: number): FileItem {
  const { key, expiresAtMs } = stored;
  if (isPast(expiresAtMs, atMs)) return undefined;
  const value = sourceOf(stored, open, atMs);
  return value.type === 'hash' && value.length === 0 ? undefined : { database, key, expiresAtMs, value };
}

function sourceOf({ type, value }: StoredKey, open: OpenSequence, atMs: number): SourceValue {
  if (type === 'string') return { type, text: value };
  if (type !== 'pieces') return storedCollection(type, contentsOfValue(value), open, atMs);
  const { root, length } = piecesPlace(value);
  const pieces = new StringPieces(open(root), length);
  return { type: 'string', text: { length, slice: (from, to) => pieces.read(from, to) } };
}
