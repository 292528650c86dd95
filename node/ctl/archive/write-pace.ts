/**
 * Detects whether a backup was aborted because of its destination. While a write is in progress nothing is
 * read from the replica, which then closes the connection without a way to say why.
 */
import { BACKUP_BYTES_PER_SECOND_MIN, BACKUP_WINDOW_MS } from '../../lib/admin-api/backup-pace.ts';
import { bytesText } from '../../lib/cli/output.ts';

/**
 * Shorter than the replica's window, because the buffers between the replica and the archiver hide part of a
 * delay.
 */
const SUSPECT_MS = 0.8 * BACKUP_WINDOW_MS;
/**
 * This exceeds the size of those buffers. If this much data arrives after a slow write, the replica did not
 * abort the backup because of that write.
 */
const BUFFERED_BYTES_MAX = 64 * 1024 * 1024;
const LIMIT = `a replica aborts a backup that is read at less than ${bytesText(BACKUP_BYTES_PER_SECOND_MIN)}/s for ${BACKUP_WINDOW_MS / 1_000} s`;

export class WritePace {
  /** The total size and duration of the writes since the rate was last checked. */
  #stretch = { bytes: 0, ms: 0 };
  #slow: { readonly text: string; readonly atByte: number } | undefined;
  #bytes = 0;

  /** The destination took this long to accept this many bytes. */
  wrote(bytes: number, ms: number): void {
    this.#bytes += bytes;
    this.#stretch = { bytes: this.#stretch.bytes + bytes, ms: this.#stretch.ms + ms };
    if (this.#stretch.ms < SUSPECT_MS) return;
    const rate = (1_000 * this.#stretch.bytes) / this.#stretch.ms;
    const atByte = this.#bytes;
    if (ms >= SUSPECT_MS) this.#slow = { text: `one write took ${Math.round(ms / 1_000)} s`, atByte };
    else if (rate < BACKUP_BYTES_PER_SECOND_MIN)
      this.#slow = { text: `it accepted ${bytesText(Math.round(rate))}/s`, atByte };
    this.#stretch = { bytes: 0, ms: 0 };
  }

  /** Undefined if the destination has been fast enough. */
  get slowness(): string | undefined {
    if (this.#slow === undefined || this.#bytes - this.#slow.atByte > BUFFERED_BYTES_MAX) return undefined;
    return `${this.#slow.text}, and ${LIMIT}`;
  }
}
