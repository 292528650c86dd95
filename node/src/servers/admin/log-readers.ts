/** Remembers who has read the log recently, so that an upgrade is not finished before they can follow. */
import type { IncomingMessage } from 'node:http';
import { unmappedAddress } from '../../../lib/addresses.ts';
import { SUPPORTS_HEADER, WAIT_HEADER } from '../../../lib/admin-api/log-headers.ts';
import type { LogReaderStatus } from '../../../lib/admin-api/log-readers.ts';
import { integerHeader, standbyOf } from './standby-headers.ts';

/** A reader that is restarting, or waiting for its object store, still counts. */
const REMEMBERED_MS = 5 * 60_000;
/** Twice the number of standbys that a primary records. The reader that has been silent longest goes first. */
const READERS_MAX = 32;
const VERSION_MAX = 65_535;

type Reader = Omit<LogReaderStatus, 'ageMs'> & { readonly atMs: number };

export class LogReaders {
  /** In the order of their last requests. */
  readonly #readers = new Map<string, Reader>();

  /** Records a request for entries. Throws `InvalidInput`. */
  note(request: IncomingMessage): void {
    const { socket, headers } = request;
    const standby = standbyOf(request);
    const supports = integerHeader(request, SUPPORTS_HEADER, VERSION_MAX) ?? 0;
    // Only a replicator waits for entries. A seed does not, and its standby may never come to exist.
    if (standby !== undefined && !(WAIT_HEADER in headers)) return;
    const address = unmappedAddress(socket.remoteAddress ?? '');
    const key = `${standby} ${address} ${supports}`;
    this.#readers.delete(key);
    this.#readers.set(key, { standby, address, supports, atMs: performance.now() });
    const [oldest] = this.#readers.keys();
    if (this.#readers.size > READERS_MAX && oldest !== undefined) this.#readers.delete(oldest);
  }

  recent(): LogReaderStatus[] {
    const nowMs = performance.now();
    return [...this.#readers.values()]
      .map(({ atMs, ...reader }) => ({ ...reader, ageMs: Math.round(nowMs - atMs) }))
      .filter(({ ageMs }) => ageMs < REMEMBERED_MS);
  }
}
