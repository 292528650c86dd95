/**
 * Encodes an RDB file. The file begins with its version, which depends on all of its content, and `SYNC`
 * announces its size. The items are therefore read twice: by a `FileSurvey`, and then by a `FileWriter`.
 */
import { clampedInteger } from '../../integer.ts';
import { Checksum, CRC_64_BYTES } from '../checksum.ts';
import { RDB_VERSION, type RdbTarget } from '../versions.ts';
import { encodeLength, inChunks, littleEndian, type Pieces } from './pieces.ts';
import type { SourceValue } from './source-value.ts';
import { encodeLibraries, encodeValue } from './value.ts';

export interface FileKey {
  readonly database: number;
  readonly key: string;
  /** It is 0 if the key does not expire. */
  readonly expiresAtMs: number;
  readonly value: SourceValue;
}

/** Undefined stands for an expired key, which is left out. */
export type FileItem = FileKey | { readonly library: string } | undefined;

const OPCODE = { expiryMs: '\u00fc', database: '\u00fe', end: '\u00ff' } as const;

/** The name of the server and the version. */
export const FILE_HEADER_BYTES = 9;

class ItemEncoder {
  /** The oldest RDB version that suffices for the items so far. */
  version: number = RDB_VERSION.oldest;
  #database: number | undefined;

  *encode(items: Iterable<FileItem>, target: RdbTarget): Pieces {
    for (const item of items) {
      if (item === undefined) yield '';
      else {
        const version = yield* 'library' in item ? encodeLibraries([item.library]) : this.#key(item, target);
        this.version = Math.max(this.version, version);
      }
    }
  }

  *#key({ database, key, expiresAtMs, value }: FileKey, target: RdbTarget): Pieces<number> {
    if (database !== this.#database) yield OPCODE.database + encodeLength(database);
    this.#database = database;
    if (expiresAtMs !== 0) yield OPCODE.expiryMs + littleEndian(clampedInteger(expiresAtMs), 8);
    return yield* encodeValue(value, target, key);
  }
}

export class FileSurvey {
  readonly target: RdbTarget;
  /** The size of the whole file. */
  bytes = FILE_HEADER_BYTES + OPCODE.end.length + CRC_64_BYTES;
  readonly #encoder = new ItemEncoder();

  constructor(target: RdbTarget) {
    this.target = target;
  }

  get version(): number {
    return this.#encoder.version;
  }

  /** Yields an empty piece after each step. */
  *add(items: Iterable<FileItem>): Pieces {
    for (const { length } of inChunks(this.#encoder.encode(items, this.target))) {
      this.bytes += length;
      yield '';
    }
  }
}

/** The file consists of the results of `begin`, any number of calls of `add`, and `end`. */
export class FileWriter {
  readonly #survey: FileSurvey;
  readonly #encoder = new ItemEncoder();
  readonly #checksum = new Checksum();

  constructor(survey: FileSurvey) {
    this.#survey = survey;
  }

  begin(): string {
    const { version } = this.#survey;
    const name = version === RDB_VERSION.valkey9 ? 'VALKEY' : 'REDIS';
    return this.#summed(name + String(version).padStart(FILE_HEADER_BYTES - name.length, '0'));
  }

  *add(items: Iterable<FileItem>): Pieces {
    for (const chunk of inChunks(this.#encoder.encode(items, this.#survey.target))) yield this.#summed(chunk);
  }

  end(): string {
    return this.#summed(OPCODE.end) + this.#checksum.text;
  }

  #summed(text: string): string {
    this.#checksum.addText(text);
    return text;
  }
}
