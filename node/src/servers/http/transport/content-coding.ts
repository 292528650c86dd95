/**
 * Decompresses request bodies (RFC 9110, section 8.4.1). Only one body is decompressed at a time, because a
 * few KiB may expand to the longest value. A hundred at once would exhaust the memory and occupy the threads
 * that write to the disk.
 */
import { brotliDecompress, gunzip, inflate } from 'node:zlib';
import type { Problem } from './problem.ts';
import { tooLarge } from './problem.ts';

type Decompress = typeof inflate;

const CODINGS: ReadonlyMap<string, Decompress> = new Map<string, Decompress>([
  ['gzip', gunzip],
  ['x-gzip', gunzip],
  ['deflate', inflate],
  ['br', brotliDecompress],
]);

/** The value of `Accept-Encoding` in a refusal. */
const ACCEPTED = 'gzip, deflate, br, identity';

export type Decoded = (problem: Problem | undefined, body: Buffer) => void;

interface Job {
  readonly coding: string;
  readonly content: Buffer;
  /** Limits the decompressed size. */
  readonly bytesMax: number;
  readonly done: Decoded;
}

const EMPTY = Buffer.alloc(0);

/**
 * Returns the coding that the header names, undefined for an uncompressed body, or a problem if it is
 * unknown.
 */
export function codingOf(header: string | undefined): string | Problem | undefined {
  const coding = (header ?? '').trim().toLowerCase();
  if (coding === '' || coding === 'identity') return undefined;
  if (CODINGS.has(coding)) return coding;
  return {
    status: 415,
    name: 'unsupported-encoding',
    title: 'Unsupported content encoding',
    detail: `Content-Encoding must be absent or one of ${ACCEPTED}: it is ${JSON.stringify(coding.slice(0, 100))}`,
    headers: { 'Accept-Encoding': ACCEPTED },
  };
}

export class ContentDecoder {
  readonly #waiting: Job[] = [];
  #isBusy = false;

  decode(coding: string, content: Buffer, bytesMax: number, done: Decoded): void {
    this.#waiting.push({ coding, content, bytesMax, done });
    this.#next();
  }

  #next(): void {
    if (this.#isBusy) return;
    const job = this.#waiting.shift();
    if (job === undefined) return;
    this.#isBusy = true;
    const decompress = CODINGS.get(job.coding) as Decompress;
    decompress(job.content, { maxOutputLength: job.bytesMax }, (error, body) => {
      this.#isBusy = false;
      this.#next();
      if (error === null) job.done(undefined, body);
      else job.done(this.#problemOf(job, error), EMPTY);
    });
  }

  #problemOf({ coding, bytesMax }: Job, error: NodeJS.ErrnoException): Problem {
    if (error.code === 'ERR_BUFFER_TOO_LARGE') return tooLarge('the decompressed content', bytesMax);
    return {
      status: 400,
      name: 'invalid-input',
      title: 'Invalid input',
      detail: `the request body does not match its Content-Encoding, ${coding}: ${error.message}`,
    };
  }
}
