/**
 * Verifies a replica's files in the background, over and over, at a bounded rate. Otherwise damage would show
 * only when a file is needed, at a restart or for a peer, and the data in memory could no longer replace it.
 */
import { FileCheck, type Verifier } from './file-check.ts';
import type { File, Files } from '../files/files.ts';

/** The size of one read, which takes a fraction of a millisecond to verify. It is a multiple of any block. */
const PIECE_BYTES = 256 * 1024;
/** The pause after each piece, which limits a pass to 8 MiB per second. */
const PIECE_PAUSE_MS = 32;
/** The rest after a pass, for each of its pieces. The average rate is therefore a tenth of that limit. */
const PIECE_REST_MS = 9 * PIECE_PAUSE_MS;
/** The shortest rest. It also precedes the first pass, because the start has just verified its snapshot and log. */
const REST_MS_MIN = 10_000;

export interface ScrubbedFile {
  readonly name: string;
  /** The file must be at least this long. */
  readonly bytesMin: number;
  /** Only this much of a file that is still being written is checked. */
  readonly checkedBytes?: number | undefined;
  readonly verifier: Verifier;
  /** True once the file has been replaced. Its space is freed only when the scrubber has closed it. */
  readonly isObsolete: () => boolean;
  /** It is also called if the file was removed on purpose in the meantime, which the caller must ignore. */
  readonly damaged: (finding: string) => void;
}

export interface ScrubberOptions {
  readonly files: Pick<Files, 'open'>;
  /** Returns the files for one pass. */
  readonly list: () => ScrubbedFile[];
  /** The shortest rest doubles after each pass, up to this limit. Without it, that rest stays the same. */
  readonly idleRestMs?: number | undefined;
  readonly after: (delayMs: number, callback: () => void) => unknown;
}

export class Scrubber {
  verifiedBytes = 0;
  readonly #options: ScrubberOptions;
  #buffer: Uint8Array | undefined;
  #piecesInPass = 0;
  #restMsMin = REST_MS_MIN;
  #isClosed = false;

  constructor(options: ScrubberOptions) {
    this.#options = options;
    this.#rest();
  }

  close(): void {
    this.#isClosed = true;
  }

  #rest(): void {
    const { after, list, idleRestMs = REST_MS_MIN } = this.#options;
    after(Math.max(this.#restMsMin, this.#piecesInPass * PIECE_REST_MS), () => this.#checkAll(list()));
    this.#piecesInPass = 0;
    this.#restMsMin = Math.min(2 * this.#restMsMin, idleRestMs);
  }

  #checkAll(left: ScrubbedFile[]): void {
    if (this.#isClosed) return;
    const next = left.shift();
    if (next === undefined) return this.#rest();
    this.#checkFile(next, (finding) => {
      if (finding !== undefined && !this.#isClosed) next.damaged(finding);
      this.#checkAll(left);
    });
  }

  /** Opens the file by its name, as a restart would, so that a deleted or replaced file is noticed too. */
  #checkFile(scrubbed: ScrubbedFile, done: (finding: string | undefined) => void): void {
    const opened = (error: Error | undefined, file: File): void => {
      if (error !== undefined) return done(`it cannot be opened: ${error.message}`);
      this.#checkOpen(scrubbed, file, (finding) => {
        file.close((closeError) =>
          done(finding ?? (closeError && `it cannot be closed: ${closeError.message}`)),
        );
      });
    };
    this.#options.files.open(scrubbed.name, opened, 'uncached reads');
  }

  #checkOpen(scrubbed: ScrubbedFile, file: File, done: (finding: string | undefined) => void): void {
    const { bytesMin, checkedBytes, verifier } = scrubbed;
    file.size((error, size) => {
      if (error !== undefined) return done(`it cannot be read: ${error.message}`);
      if (size < bytesMin) return done(`it was truncated from ${bytesMin} to ${size} bytes`);
      // V8 maps whole pages for a buffer that can be resized, so it is aligned as direct I/O requires.
      this.#buffer ??= new Uint8Array(
        new ArrayBuffer(PIECE_BYTES, { maxByteLength: PIECE_BYTES }),
        0,
        PIECE_BYTES,
      );
      const check = new FileCheck(file.readInto.bind(file), checkedBytes ?? size, verifier, this.#buffer);
      this.#read(scrubbed, check, done);
    });
  }

  #read(scrubbed: ScrubbedFile, check: FileCheck, done: (finding: string | undefined) => void): void {
    this.#piecesInPass += 1;
    const before = check.verifiedBytes;
    check.step((finding) => {
      this.verifiedBytes += check.verifiedBytes - before;
      if (finding !== undefined) return done(finding);
      this.#options.after(PIECE_PAUSE_MS, () => {
        if (check.isComplete || this.#isClosed || scrubbed.isObsolete()) done(undefined);
        else this.#read(scrubbed, check, done);
      });
    });
  }
}
