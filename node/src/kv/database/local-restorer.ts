/**
 * Fills a database from a local snapshot, without reading a run. Pages arrive before the node or the key that
 * points to them, and wait on a stack.
 */
import assert from 'node:assert/strict';
import type { HeldRuns } from '../heap/cold/held-runs.ts';
import type { ColdValue, Run, RunBlocks, RunFiles } from '../heap/cold/run.ts';
import type { Runs } from '../heap/cold/runs.ts';
import type { RecordImage } from '../heap/key-record.ts';
import type { StoredIndex } from '../keyspace/index-storage.ts';
import { elementMemory, elementPlaces, placesValue } from '../pages/collection-value.ts';
import { CHILD_BYTES, COUNT, wordText } from '../pages/page-layout.ts';
import type { SequenceRoot } from '../pages/sequence.ts';
import type { ColdRecord, PageImage } from './database-view.ts';
import type { Records } from './records.ts';

/** Where the runs of a local snapshot are, and what keeps them while that snapshot is needed. */
export interface RunSource {
  readonly files: Pick<RunFiles, 'open'>;
  readonly held: HeldRuns;
}

export class LocalRestorer {
  readonly #records: Records;
  readonly #revision: number;
  readonly #source: RunSource;
  /** By serial number, until their blocks arrive. */
  readonly #openRuns = new Map<number, Run>();
  readonly #pages: { readonly page: number; readonly firstLeaf: number }[] = [];

  /** The heap must have a cold tier. `revision` is that of the snapshot. */
  constructor(records: Records, revision: number, source: RunSource) {
    this.#records = records;
    this.#revision = revision;
    this.#source = source;
  }

  get isComplete(): boolean {
    return this.#pages.length === 0 && this.#openRuns.size === 0;
  }

  addPage(image: PageImage): void {
    const { heap } = this.#records;
    if ('node' in image) return this.#addNode(image.node);
    if ('cold' in image) return this.#addLeaf(heap.addColdPage(...this.#addressOf(image.cold)));
    const { piece, offset, bytes } = image;
    if (offset === 0) return this.#addLeaf(heap.addLongPage([piece], bytes, this.#revision));
    const { page } = this.#pages.at(-1) ?? assert.fail('snapshot-is-whole: a piece belongs to a leaf');
    heap.makeWritable(page);
    heap.locate(page).latin1Write(piece, heap.start + offset, piece.length);
  }

  #addLeaf(page: number): void {
    this.#pages.push({ page, firstLeaf: page });
  }

  #addNode(stored: string): void {
    const children = this.#take(stored.length / CHILD_BYTES);
    const texts = children.map(
      ({ page, firstLeaf }, index) =>
        wordText(page) +
        wordText(firstLeaf) +
        stored.slice(index * CHILD_BYTES + COUNT, (index + 1) * CHILD_BYTES),
    );
    const page = this.#records.heap.addNode(texts.join(''), this.#revision);
    this.#pages.push({ page, firstLeaf: children[0]?.firstLeaf ?? page });
  }

  addRecord(image: RecordImage | ColdRecord): void {
    const records = this.#records;
    if ('head' in image)
      return records.addCold(image.head, image.cold.length, image.dueMs, ...this.#addressOf(image.cold));
    const places = image.type === 'string' ? undefined : elementPlaces(image.value);
    if (places === undefined) return records.add(image);
    records.addElementBytes(elementMemory(image.type, image.value));
    records.add({ ...image, value: placesValue({ ...places, roots: this.#takeRoots(places.roots) }) });
  }

  addSearchIndex(index: Omit<StoredIndex, 'identity'>): void {
    this.#records.putSearchIndex({ ...index, identity: {}, roots: this.#takeRoots(index.roots) });
  }

  /** Completes a run after the last reference to it. */
  addBlocks(serial: number, newestRevision: number, { ends, checksums }: RunBlocks): void {
    const run = this.#openRuns.get(serial);
    assert(run !== undefined, 'snapshot-is-whole: a snapshot describes each of its runs once');
    this.#openRuns.delete(serial);
    for (const [block, end] of ends.entries()) run.addBlock(end - run.bytes, checksums[block] as number);
    // Values that are newer than the snapshot may share the run, but nothing refers to them.
    run.newestRevision = Math.min(newestRevision, this.#revision);
    this.#runs().seal(run);
  }

  #runs(): Runs {
    return this.#records.heap.runs as Runs;
  }

  #addressOf({ serial, block, offset, length }: ColdValue): [place: number, position: number] {
    const { files, held } = this.#source;
    let run = this.#openRuns.get(serial);
    if (run === undefined) {
      run = this.#runs().create(files.open(serial));
      held.add(run);
      this.#openRuns.set(serial, run);
    }
    return [run.placeOf(block), run.addValue(block, offset, length)];
  }

  #takeRoots(stored: readonly SequenceRoot[]): SequenceRoot[] {
    return this.#take(stored.length).map(({ page }, index) => ({ ...(stored[index] as SequenceRoot), page }));
  }

  #take(count: number): { readonly page: number; readonly firstLeaf: number }[] {
    assert(count <= this.#pages.length, 'snapshot-is-whole: pages precede whatever points to them');
    return this.#pages.splice(this.#pages.length - count);
  }
}
