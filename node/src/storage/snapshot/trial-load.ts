/**
 * Loads a snapshot in order to prove that it can be restored, and computes the content digest of what was
 * loaded.
 *
 * Its memory use does not grow with the snapshot. The regular restore code loads a few MiB of one section
 * at a time, or one long element, into a new store. That store is then read back into the digest, and
 * dropped.
 */
import { Corruption, NodeError } from '../../../lib/errors.ts';
import { elementPlaces } from '../../kv/pages/collection-value.ts';
import type { Sequence, SequenceRoot } from '../../kv/pages/sequence.ts';
import type { RecordImage } from '../../kv/heap/key-record.ts';
import type { DeliveryItem } from '../../kv/state/delivery-images.ts';
import type { GatewayItem } from '../../kv/state/gateway-images.ts';
import { StoreRestorer } from '../../kv/store-restorer.ts';
import { Store } from '../../kv/store.ts';
import type { UploadImage } from '../../kv/state/uploads.ts';
import type { StoreView, ViewContent } from '../../kv/database/store-view.ts';
import { ChunkBuffer, type SnapshotChunk } from './format/chunk.ts';
import { ContentDigest, contentOf } from './format/content-digest.ts';
import { KIND_DATABASE } from './format/database-marker.ts';
import { ElementsWriter, KIND_ELEMENTS } from './format/elements-section.ts';
import { KIND_HEADER, type SnapshotHeader } from './format/header.ts';
import {
  agreedVersionOf,
  KIND_END,
  readSection,
  sectionsOf,
  type SnapshotSummary,
  SnapshotVerifier,
} from './format/snapshot.ts';

/** How much of the snapshot one store takes. Small keys need about three times as much in memory. */
const PART_BYTES = 2 * 1024 * 1024;

export interface LoadedSnapshot extends SnapshotSummary {
  readonly contentDigest: string;
}

export class TrialLoad {
  readonly #verifier = new SnapshotVerifier();
  readonly #digest = new ContentDigest();
  readonly #partBytes: number;
  #part: Part | undefined;
  /** The elements that the records have announced and that have not been loaded yet. */
  #elementsMissing = 0;

  constructor(partBytes = PART_BYTES) {
    this.#partBytes = partBytes;
  }

  /** Takes the next bytes of the snapshot. Throws `Corruption`. */
  add(bytes: Uint8Array): void {
    this.#verifier.push(bytes);
    for (let chunk = this.#verifier.next(); chunk !== undefined; chunk = this.#verifier.next()) {
      try {
        this.#load(chunk, this.#verifier.header as SnapshotHeader);
      } catch (cause) {
        if (cause instanceof NodeError) throw cause;
        // Whatever stops this load would stop a restore, and that is what the caller wants to find out.
        throw new Corruption(`the snapshot cannot be loaded at byte ${chunk.offset}: ${String(cause)}`, {
          cause,
        });
      }
    }
  }

  /** Call this after the last bytes. Throws `Corruption` unless the snapshot is complete. */
  finish(): LoadedSnapshot {
    const summary = this.#verifier.finish();
    if (this.#elementsMissing !== 0)
      throw new Corruption('the elements of the snapshot do not match the lengths of its collections');
    return { ...summary, contentDigest: this.#digest.finish() };
  }

  #load(chunk: SnapshotChunk, header: SnapshotHeader): void {
    if (chunk.kind === KIND_HEADER) return this.#digest.add(chunk);
    if (
      this.#part !== undefined &&
      (this.#part.kind !== chunk.kind || this.#part.hasLoaded(this.#partBytes))
    ) {
      this.#part.readBack(this.#digest);
      this.#elementsMissing += this.#part.elementBalance;
      this.#part = undefined;
    }
    if (chunk.kind === KIND_END) return;
    // Records load in the same way in every database, so a part always uses database 0.
    if (chunk.kind === KIND_DATABASE) return this.#digest.add(chunk);
    this.#part ??= new Part(chunk.kind, header);
    readSection(chunk, header, this.#part);
    this.#part.loadedBytes += chunk.fields.length;
  }
}

/**
 * A store for consecutive chunks of one section. The record of a large collection and its elements are in
 * different sections, so they are never in the same part.
 */
class Part extends StoreRestorer {
  readonly kind: number;
  loadedBytes = 0;
  /** The elements that its records announce, minus those that it holds. */
  elementBalance = 0;
  /** The values of large collections, with the lengths that they will have when their elements are loaded. */
  readonly #announced = new Map<string, string>();
  /** The sequences of elements, by key. */
  readonly #roots = new Map<string, SequenceRoot[]>();
  /** A part may begin in the middle of an upload, a gateway or a delivery, so these items are not assembled. */
  readonly #uploads: UploadImage[] = [];
  readonly #gateways: GatewayItem[] = [];
  readonly #deliveries: DeliveryItem[] = [];

  constructor(kind: number, header: SnapshotHeader) {
    super(new Store());
    this.kind = kind;
    this.begin({ ...header.store, keys: 0 }, agreedVersionOf(header));
  }

  /**
   * Whether the part has reached this size and may end here. It cannot end between the pieces of an element.
   */
  hasLoaded(bytes: number): boolean {
    return this.loadedBytes >= bytes && !this.isWithinElement;
  }

  override restoreRecord(image: RecordImage): void {
    super.restoreRecord(image);
    const places = elementPlaces(image.value);
    if (places === undefined) return;
    this.#announced.set(image.key, image.value);
    for (const { length } of places.roots) this.elementBalance += length;
  }

  protected override extend(key: string, sequence: number, append: (restored: Sequence) => void): void {
    const roots = this.#roots.get(key) ?? [];
    this.#roots.set(key, roots);
    while (roots.length <= sequence) roots.push(this.store.storage.sequence().root);
    const loaded = this.store.storage.sequence(roots[sequence]);
    const before = loaded.length;
    append(loaded);
    this.elementBalance -= loaded.length - before;
    roots[sequence] = loaded.root;
  }

  override restoreUpload(image: UploadImage): void {
    this.#uploads.push(image);
  }

  override restoreDeliveryItem(item: DeliveryItem): void {
    this.#deliveries.push(item);
  }

  override restoreGatewayItem(item: GatewayItem): void {
    this.#gateways.push(item);
  }

  readBack(digest: ContentDigest): void {
    if (this.isWithinElement) throw new Corruption('an element lacks its last pieces');
    const { agreedVersion } = this.store.state;
    const view = this.store.openView();
    const collections = Array.from(this.#roots, ([key, roots]) => ({ key, roots }));
    const sections =
      this.kind === KIND_ELEMENTS
        ? [new ElementsWriter(view, collections, agreedVersion)]
        : sectionsOf(this.#announcing(view), agreedVersion);
    const buffer = new ChunkBuffer();
    for (const section of sections) {
      for (let chunk = section.next(buffer); chunk !== undefined; chunk = section.next(buffer))
        digest.add(contentOf(chunk));
    }
    view.close();
  }

  /** The view, in which large collections have their announced lengths and no elements. */
  #announcing(view: StoreView): ViewContent {
    const { header, deletions, sessions, waits, definitions, recentDeletions } = view;
    return {
      header,
      deletions,
      sessions,
      waits,
      definitions,
      uploads: this.#uploads,
      gateways: this.#gateways,
      recentDeletions,
      deliveries: this.#deliveries,
      otherDatabases: [],
      searchIndexes: [],
      next: () => {
        const image = view.next();
        const value =
          image === undefined || image.type === 'string' ? undefined : this.#announced.get(image.key);
        return image === undefined || value === undefined ? image : { ...image, value };
      },
      *entriesOf() {},
    };
  }
}
