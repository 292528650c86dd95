/** Reads a file piece by piece, and passes the pieces to a verifier. The caller sets the pace. */
import { NodeError } from '../../../lib/errors.ts';
import type { File } from '../files/files.ts';

/** Both methods throw a `NodeError` if the bytes are not what was written. */
export interface Verifier {
  verify(piece: Uint8Array): void;
  finish(): unknown;
}

export class FileCheck {
  /** The bytes before this offset have passed the verifier. */
  verifiedBytes = 0;
  /** True once the whole file has been found intact. */
  isComplete = false;
  readonly #readInto: File['readInto'];
  readonly #bytes: number;
  readonly #verifier: Verifier;
  readonly #buffer: Uint8Array;

  /** Checks the first `bytes` of a file, in pieces of the size of `buffer`. */
  constructor(readInto: File['readInto'], bytes: number, verifier: Verifier, buffer: Uint8Array) {
    this.#readInto = readInto;
    this.#bytes = bytes;
    this.#verifier = verifier;
    this.#buffer = buffer;
  }

  /** Checks the next piece. `done` gets a description of any damage. An unreadable file counts as damaged. */
  step(done: (finding: string | undefined) => void): void {
    const buffer = this.#buffer;
    this.#readInto(this.verifiedBytes, buffer, (error, bytes) => {
      if (error !== undefined) return done(`it cannot be read: ${error.message}`);
      const leftBytes = this.#bytes - this.verifiedBytes;
      const isLast = bytes < buffer.length || bytes >= leftBytes;
      done(this.#verify(buffer.subarray(0, Math.min(bytes, leftBytes)), isLast));
    });
  }

  #verify(piece: Uint8Array, isLast: boolean): string | undefined {
    try {
      this.#verifier.verify(piece);
      if (isLast) this.#verifier.finish();
    } catch (error) {
      if (error instanceof NodeError) return error.message;
      throw error;
    }
    this.verifiedBytes += piece.length;
    this.isComplete = isLast;
    return undefined;
  }
}
