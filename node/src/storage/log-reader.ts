/**
 * Reads entries back, for peers that catch up and for the replay at startup. It serves one request at a time,
 * following the stretches of the slot index. It has its own file handle, because operations on one handle are
 * serialized and no write should wait for a read. Each read costs a turn of the event loop, so it includes as
 * many of the segment's following stretches as the request has room for.
 */
import {
  BATCH_RECORD_BYTES,
  bodyLength,
  decodeRecord,
  isBatchRecord,
  isIntact,
  recordBytes,
} from '../codec/wal-record.ts';
import { NodeError } from '../../lib/errors.ts';
import type { Slot } from '../paxos/ballot.ts';
import type { Entry } from '../paxos/entry.ts';
import { logCorruption, NotHeld } from './failures.ts';
import type { Done, File, Files } from './files/files.ts';
import { sectorEnd } from './segments/sectors.ts';
import { segmentName } from './segments/segment.ts';
import type { SlotIndex, Stretch } from './segments/slot-index.ts';

/**
 * How many decoded stretches a request caches. Where slots were rewritten, it alternates between neighbours.
 */
const CACHED_STRETCHES_MAX = 4;

interface Request {
  readonly through: Slot;
  readonly bytesMax: number;
  readonly done: Done<Entry[]>;
  readonly entries: Entry[];
  bytes: number;
  next: Slot;
  /** The search for `next` continues only in stretches older than this one. */
  before: number | undefined;
  /** Stretches read for this request, by position. */
  readonly held: Map<number, HeldStretch>;
  /** The part of a segment that was last read for this request. */
  part: SegmentPart | undefined;
}

interface SegmentPart {
  readonly segment: number;
  readonly offset: number;
  /** The requested end of the read. `image` is shorter if the file was truncated. */
  readonly end: number;
  readonly image: Uint8Array;
}

/** The entry written last for each slot. */
type HeldStretch = ReadonlyMap<Slot, Entry>;

/** Is told that a segment cannot be read, or is damaged. Returns the error for the request. */
type Unreadable = (segment: number, error: Error) => Error;

export class LogReader {
  readonly #files: Files;
  readonly #index: SlotIndex;
  readonly #unreadable: Unreadable;
  readonly #requests: Request[] = [];
  #pendingTrim: { readonly segment: number; readonly done: Done } | undefined;
  #open: { readonly segment: number; readonly file: File } | undefined;

  constructor(files: Files, index: SlotIndex, unreadable: Unreadable = (_segment, error) => error) {
    this.#unreadable = unreadable;
    this.#files = files;
    this.#index = index;
  }

  /** See `WriteAheadLog.read`. */
  read(from: Slot, through: Slot, bytesMax: number, done: Done<Entry[]>): void {
    this.#requests.push({
      through,
      bytesMax,
      done,
      entries: [],
      bytes: 0,
      next: from,
      before: undefined,
      held: new Map(),
      part: undefined,
    });
    if (this.#requests.length === 1 && this.#pendingTrim === undefined) this.#serveNext();
  }

  /**
   * Forgets the segments up to `segment` between two requests. Calls `done` once none of their files is open.
   */
  forgetThrough(segment: number, done: Done): void {
    const isIdle = this.#requests.length === 0;
    this.#pendingTrim = { segment, done };
    if (isIdle) this.#serveNext();
  }

  /** Closes the open file. No request may be in progress. */
  close(done: Done): void {
    if (this.#open === undefined) return done(undefined);
    const { file } = this.#open;
    this.#open = undefined;
    file.close(done);
  }

  get isIdle(): boolean {
    return this.#requests.length === 0 && this.#pendingTrim === undefined;
  }

  #serveNext(): void {
    if (this.#pendingTrim !== undefined) return this.#forget(this.#pendingTrim);
    const request = this.#requests[0];
    if (request !== undefined) this.#serve(request);
  }

  #forget({ segment, done }: { readonly segment: number; readonly done: Done }): void {
    this.#index.forgetThrough(segment);
    const forgotten = (error: Error | undefined): void => {
      this.#pendingTrim = undefined;
      done(error);
      this.#serveNext();
    };
    if (this.#open === undefined || this.#open.segment > segment) return forgotten(undefined);
    this.close(forgotten);
  }

  #serve(request: Request): void {
    while (request.next <= request.through) {
      if (request.entries.length > 0 && request.bytes >= request.bytesMax) break;
      const position = this.#index.newest(request.next, request.before);
      const stretch = this.#index.stretch(position);
      if (stretch === undefined) return this.#notFound(request);
      const held = request.held.get(position);
      if (held === undefined) {
        const { part } = request;
        if (part?.segment !== stretch.segment || stretch.offset < part.offset || stretch.end > part.end)
          return this.#load(request, position, stretch);
        const error = hold(request, position, stretch, part);
        if (error !== undefined) return this.#finish(request, this.#unreadable(stretch.segment, error));
        continue;
      }
      const entry = held.get(request.next);
      if (entry === undefined) {
        request.before = position;
        continue;
      }
      const bytes = entry.record?.length ?? 0;
      if (request.entries.length > 0 && request.bytes + bytes > request.bytesMax) break;
      request.entries.push(entry);
      request.bytes += bytes;
      request.next += 1;
      request.before = undefined;
    }
    this.#finish(request, undefined);
  }

  #notFound(request: Request): void {
    if (request.entries.length > 0) return this.#finish(request, undefined);
    this.#finish(request, new NotHeld(`the log holds no entry for slot ${request.next}`));
  }

  #load(request: Request, position: number, stretch: Stretch): void {
    const { segment, offset } = stretch;
    let { end } = stretch;
    for (let later = position + 1; end - offset < request.bytesMax - request.bytes; later += 1) {
      const next = this.#index.stretch(later);
      if (next?.segment !== segment || next.lowest > request.through) break;
      end = next.end;
    }
    this.#openSegment(segment, (openError, file) => {
      if (openError !== undefined) return this.#finish(request, this.#unreadable(segment, openError));
      file.read(offset, end - offset, (readError, image) => {
        if (readError !== undefined) return this.#finish(request, this.#unreadable(segment, readError));
        request.part = { segment, offset, end, image };
        this.#serve(request);
      });
    });
  }

  #openSegment(segment: number, done: Done<File>): void {
    const open = this.#open;
    if (open?.segment === segment) return done(undefined, open.file);
    this.#open = undefined;
    const openNext = (closeError: Error | undefined): void => {
      if (closeError !== undefined) return done(closeError, undefined as never);
      this.#files.open(segmentName(segment), (error, file) => {
        if (error === undefined) this.#open = { segment, file };
        done(error, file);
      });
    };
    if (open === undefined) openNext(undefined);
    else open.file.close(openNext);
  }

  #finish(request: Request, error: Error | undefined): void {
    this.#requests.shift();
    this.#serveNext();
    request.done(error, request.entries);
  }
}

/** Decodes and caches a stretch that lies in `part`. Returns the error if the stretch is damaged. */
function hold(
  request: Request,
  position: number,
  stretch: Stretch,
  part: SegmentPart,
): NodeError | undefined {
  const { segment, offset, end } = stretch;
  const [oldest] = request.held.keys();
  if (request.held.size === CACHED_STRETCHES_MAX && oldest !== undefined) request.held.delete(oldest);
  try {
    const image = part.image.subarray(offset - part.offset, end - part.offset);
    request.held.set(position, decodeStretch(image, segment, offset, end));
    return undefined;
  } catch (error) {
    if (error instanceof NodeError) return error;
    throw error;
  }
}

/** The entries among the records of a stretch, by slot; a later one replaces an earlier one. */
function decodeStretch(image: Uint8Array, segment: number, offset: number, end: number): Map<Slot, Entry> {
  const entries = new Map<Slot, Entry>();
  let at = 0;
  while (at < end - offset) {
    const sector = sectorEnd(offset + at) - offset;
    if (sector - at < BATCH_RECORD_BYTES && bodyLength(image, at) === 0 && isBatchRecord(image, sector)) {
      // The rest of the sector is padding, because a batch record did not fit. See `batchStart`.
      at = sector;
    }
    if (!isIntact(image, at)) {
      throw logCorruption(segmentName(segment), offset + at, 'a damaged record was read back');
    }
    const record = decodeRecord(image, at);
    if (record.kind === 'entry') entries.set(record.entry.slot, record.entry);
    at += recordBytes(bodyLength(image, at));
  }
  return entries;
}
