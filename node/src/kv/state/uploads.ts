/**
 * The large requests whose pieces are passing through the log. They are replicated state, because a snapshot
 * may be taken between two pieces.
 *
 *     begin ──► waits for memory ──► admitted: piece, piece, … ──► run
 *
 * Uploads are admitted in the order in which they began, as long as they fit the memory together. Each
 * reserves all its memory at once, so two half-finished uploads never wait for each other.
 */
import { GrowingBytes } from '../growing-bytes.ts';
import { UPLOAD_IDLE_MS_MAX } from '../limits.ts';

/** A longer gap between batches means that the cluster was busy or down, which is not the sender's fault. */
const COUNTED_GAP_MS_MAX = 1_000;
/** The bytes of an upload in one item of a snapshot. Content digests depend on this. */
const IMAGE_BYTES = 64 * 1024;
const NO_BYTES = Buffer.alloc(0);

interface Upload {
  readonly bytes: number;
  /** The memory of the decoded request. */
  readonly memoryBytes: number;
  /** How long its sender has been silent, as of the log time `agedAtMs`. */
  idleMs: number;
  agedAtMs: number;
  /** Undefined until the first piece. */
  received: GrowingBytes | undefined;
  /** See `lend`. They are not part of the replicated state. */
  originals?: readonly string[];
}

/**
 * One item of a snapshot: id, bytes, memory, idle time, its log time, and the next chunk of the received
 * bytes.
 */
export type UploadImage = readonly string[];

/** The memory for all uploads, and what one needs of it. */
export interface UploadRoom {
  readonly bytes: number;
  bytesFor(upload: Pick<Upload, 'bytes' | 'memoryBytes'>): number;
}

/** The uploads at one moment. Their bytes stay in memory until `close`. */
export interface UploadsImage extends Iterable<UploadImage> {
  close(): void;
}

/** Names an upload. `incarnation` identifies the process of the replica that sends it. */
export function uploadId(replica: number, incarnation: number, number: number): string {
  return `${replica}-${incarnation}-${number}`;
}

export class Uploads {
  /** In the order in which they began. */
  readonly #byId = new Map<string, Upload>();

  get size(): number {
    return this.#byId.size;
  }

  /** Returns the bytes received so far for the uploads whose total size is at most `bytesMax`. */
  receivedBytes(bytesMax = Infinity): number {
    let sum = 0;
    for (const { bytes, received } of this.#byId.values())
      if (bytes <= bytesMax) sum += received?.length ?? 0;
    return sum;
  }

  decodedBytesOf(id: string): number {
    return this.#byId.get(id)?.memoryBytes ?? 0;
  }

  /** Registers an upload, or notes that its sender is still waiting. Returns whether it is admitted. */
  begin(id: string, bytes: number, memoryBytes: number, room: UploadRoom, nowMs: number): boolean {
    this.#dropEarlierProcesses(id);
    const upload = this.#byId.get(id) ?? {
      bytes,
      memoryBytes,
      idleMs: 0,
      agedAtMs: nowMs,
      received: undefined,
    };
    upload.idleMs = 0;
    this.#byId.set(id, upload);
    let reservedBytes = 0;
    for (const each of this.#byId.values()) {
      reservedBytes += room.bytesFor(each);
      if (each === upload) break;
    }
    return reservedBytes <= room.bytes;
  }

  /** Returns false, and drops the upload, unless the piece continues it. */
  append(id: string, offset: number, piece: string): boolean {
    const upload = this.#byId.get(id);
    if (upload === undefined) return false;
    if (offset !== (upload.received?.length ?? 0) || !(offset + piece.length <= upload.bytes)) {
      this.drop(id);
      return false;
    }
    upload.idleMs = 0;
    (upload.received ??= new GrowingBytes(upload.bytes)).append(piece);
    return true;
  }

  /**
   * The sending replica supplies the original arguments, so that it need not decode a second copy of them.
   */
  lend(id: string, originals: readonly string[]): void {
    const upload = this.#byId.get(id);
    if (upload !== undefined) upload.originals = originals;
  }

  /** Ends an upload. Returns what `decode` makes of its bytes, or undefined if some are missing. */
  take<Decoded>(
    id: string,
    decode: (bytes: Buffer, originals?: readonly string[]) => Decoded,
  ): Decoded | undefined {
    const upload = this.#byId.get(id);
    const bytes = upload?.received?.bytes ?? NO_BYTES;
    const decoded = bytes.length === upload?.bytes ? decode(bytes, upload.originals) : undefined;
    this.drop(id);
    return decoded;
  }

  drop(id: string): void {
    this.#byId.get(id)?.received?.release();
    this.#byId.delete(id);
  }

  dropAll(): void {
    for (const id of this.#byId.keys()) this.drop(id);
  }

  /** Drops the uploads whose senders have gone silent. It runs before each batch. */
  age(nowMs: number): void {
    if (this.#byId.size === 0) return;
    for (const [id, upload] of this.#byId) {
      upload.idleMs += Math.min(Math.max(0, nowMs - upload.agedAtMs), COUNTED_GAP_MS_MAX);
      upload.agedAtMs = nowMs;
      if (upload.idleMs > UPLOAD_IDLE_MS_MAX) this.drop(id);
    }
  }

  /** Received bytes never change, so the image shares them instead of copying them. */
  image(): UploadsImage {
    const uploads = Array.from(this.#byId, ([id, { bytes, memoryBytes, idleMs, agedAtMs, received }]) => {
      received?.retain();
      const head = [id, ...[bytes, memoryBytes, idleMs, agedAtMs].map(String)];
      return { head, received, bytes: received?.bytes ?? NO_BYTES };
    });
    return {
      *[Symbol.iterator]() {
        for (const { head, bytes } of uploads) {
          for (let start = 0; start === 0 || start < bytes.length; start += IMAGE_BYTES)
            yield [...head, bytes.latin1Slice(start, Math.min(bytes.length, start + IMAGE_BYTES))];
        }
      },
      close() {
        for (const { received } of uploads.splice(0)) received?.release();
      },
    };
  }

  /** Takes the items of an image in their order. */
  restore([id = '', bytes, memoryBytes, idleMs, agedAtMs, part = '']: UploadImage): void {
    const upload = this.#byId.get(id) ?? {
      bytes: Number(bytes),
      memoryBytes: Number(memoryBytes),
      idleMs: Number(idleMs),
      agedAtMs: Number(agedAtMs),
      received: undefined,
    };
    this.#byId.set(id, upload);
    if (part !== '') (upload.received ??= new GrowingBytes(upload.bytes)).append(part);
  }

  /** A replica that has been restarted will never finish the uploads of its previous process. */
  #dropEarlierProcesses(id: string): void {
    const replica = id.slice(0, id.indexOf('-') + 1);
    const process = id.slice(0, id.lastIndexOf('-') + 1);
    for (const other of this.#byId.keys()) {
      if (other.startsWith(replica) && !other.startsWith(process)) this.drop(other);
    }
  }
}
