/** Appends values to a run. An address may be used only once `commit` has succeeded. */
import { crc32 } from 'node:zlib';
import type { ColdTier } from './cold-tier.ts';
import { BLOCKS_MAX, REVISION_BYTES, type Run } from './run.ts';

export class RunWriter {
  /** The address of the value that was added last. */
  place = 0;
  position = 0;
  readonly #tier: ColdTier;
  readonly #run: Run;
  /** The end of the staged bytes, and the start of their last block, which is still open. */
  #end = 0;
  #blockStart = 0;
  #committedBlocks = 0;
  #hasFailed = false;

  constructor(tier: ColdTier, run: Run) {
    this.#tier = tier;
    this.#run = run;
  }

  /** Whether another value might get a block number that does not fit in its address. */
  get isFull(): boolean {
    return this.#run.ends.length >= BLOCKS_MAX - 1;
  }

  add(revision: number, value: Uint8Array): void {
    const { stage, blockBytes, longBlockBytes } = this.#tier;
    const run = this.#run;
    if (value.length >= blockBytes) this.#endBlock();
    this.place = run.placeOf(run.ends.length);
    this.position = run.addValue(run.ends.length, this.#end - this.#blockStart, value.length);
    run.newestRevision = Math.max(run.newestRevision, revision);
    stage.view.setFloat64(this.#end, revision);
    this.#end += REVISION_BYTES;
    let rest = value;
    for (let room = longBlockBytes - REVISION_BYTES; rest.length > room; room = longBlockBytes) {
      this.#stage(rest.subarray(0, room));
      this.#endBlock();
      rest = rest.subarray(room);
    }
    this.#stage(rest);
    if (rest !== value || this.#end - this.#blockStart >= blockBytes) this.#endBlock();
  }

  /** Returns whether all values so far are in the file. No other writer may add one in between. */
  commit(): boolean {
    this.#endBlock();
    this.#write();
    if (this.#hasFailed) this.#run.keepBlocks(this.#committedBlocks);
    this.#committedBlocks = this.#run.ends.length;
    return !this.#hasFailed;
  }

  #stage(bytes: Uint8Array): void {
    this.#tier.stage.bytes.set(bytes, this.#end);
    this.#end += bytes.length;
  }

  #endBlock(): void {
    const { stage, stepBytes } = this.#tier;
    const bytes = this.#end - this.#blockStart;
    if (bytes === 0) return;
    this.#run.addBlock(bytes, crc32(stage.range(this.#blockStart, bytes)));
    this.#blockStart = this.#end;
    if (this.#end >= stepBytes) this.#write();
  }

  #write(): void {
    const { stage } = this.#tier;
    if (this.#end > 0 && !this.#hasFailed) {
      this.#hasFailed = !this.#run.file.append(stage.range(0, this.#end));
    }
    this.#end = this.#blockStart = 0;
  }
}
