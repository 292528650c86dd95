/**
 * The whole store as it was at one moment, which can be read over many turns while the store changes.
 * Snapshots are written from it.
 */
import type { StoredEntry } from '../pages/long-entry.ts';
import type { SequenceRoot } from '../pages/sequence.ts';
import type { RecordImage } from '../heap/key-record.ts';
import type { DefinitionImage } from '../state/definitions.ts';
import type { DeliveryItem } from '../state/delivery-images.ts';
import type { DigestState } from '../state/digest.ts';
import type { GatewayItem } from '../state/gateway-images.ts';
import type { RecentDeletionsImage } from '../state/recent-deletions.ts';
import type { SessionImage } from '../state/sessions.ts';
import type { GrowthBounds } from '../state/space-limits.ts';
import type { UploadImage } from '../state/uploads.ts';
import type { WaitImage } from '../state/waits.ts';
import { type DatabaseContent, DatabaseView, type RecordSource } from './database-view.ts';
import type { Databases } from './databases.ts';
import type { DeletionsImage } from './deletion-history.ts';
import type { StoredIndex } from '../keyspace/index-storage.ts';

/** The counters and other scalar parts of the state. */
export interface StoreHeader {
  readonly revision: number;
  /** The last creation sequence number that was assigned. */
  readonly createSequence: number;
  readonly digest: DigestState;
  /** The revision of the last flush or swap of database 0, or 0 if there was none. */
  readonly deletedAllAt: number;
  readonly growth: GrowthBounds;
  /** The number of records in all databases. */
  readonly keys: number;
}

/** Copies of the parts of the state that are small enough to be copied at once. */
interface StateImages {
  readonly deletions: DeletionsImage;
  readonly sessions: readonly SessionImage[];
  readonly waits: readonly WaitImage[];
  readonly definitions: readonly DefinitionImage[];
  readonly uploads: Iterable<UploadImage>;
  readonly gateways: Iterable<GatewayItem>;
  readonly recentDeletions: RecentDeletionsImage;
  readonly deliveries: Iterable<DeliveryItem>;
}

/** The part of a view that a snapshot writer reads. Its own records are those of database 0. */
export interface ViewContent extends StateImages, RecordSource {
  readonly header: StoreHeader;
  /** The other databases that have keys or have had some, in ascending order. */
  readonly otherDatabases: readonly DatabaseContent[];
}

export class StoreView implements ViewContent {
  readonly header: StoreHeader;
  readonly deletions: DeletionsImage;
  readonly sessions: readonly SessionImage[];
  readonly waits: readonly WaitImage[];
  readonly definitions: readonly DefinitionImage[];
  readonly uploads: Iterable<UploadImage>;
  readonly gateways: Iterable<GatewayItem>;
  readonly recentDeletions: RecentDeletionsImage;
  readonly deliveries: Iterable<DeliveryItem>;
  readonly otherDatabases: readonly DatabaseView[];
  readonly searchIndexes: readonly StoredIndex[];
  readonly #first: DatabaseView;
  #onClose: (() => void) | undefined;

  constructor(header: StoreHeader, images: StateImages, databases: Databases, onClose: () => void) {
    this.header = header;
    this.deletions = images.deletions;
    this.sessions = images.sessions;
    this.waits = images.waits;
    this.definitions = images.definitions;
    this.uploads = images.uploads;
    this.gateways = images.gateways;
    this.recentDeletions = images.recentDeletions;
    this.deliveries = images.deliveries;
    this.#first = new DatabaseView(databases.open(0).storage, header.revision);
    this.searchIndexes = this.#first.searchIndexes;
    this.otherDatabases = databases.all
      .filter(({ storage }) => storage.index > 0 && (!storage.records.isEmpty || storage.replacedAt > 0))
      .map(({ storage }) => new DatabaseView(storage, header.revision));
    this.#onClose = onClose;
  }

  /** Database 0, and then the others. */
  get databases(): readonly DatabaseView[] {
    return [this.#first, ...this.otherDatabases];
  }

  get isClosed(): boolean {
    return this.#onClose === undefined;
  }

  /** See `DatabaseView.next`. */
  next(): RecordImage | undefined {
    return this.#first.next();
  }

  /** See `DatabaseView.entriesOf`. */
  entriesOf(root: SequenceRoot): Generator<StoredEntry> {
    return this.#first.entriesOf(root);
  }

  /** The caller that opened the view must close it, whether it was read to its end or not. */
  close(): void {
    for (const view of this.databases) view.close();
    this.#onClose?.();
    this.#onClose = undefined;
  }
}
