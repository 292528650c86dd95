/**
 * Counts by command and client the requests that sharding affects. It holds no keys and no values. Rows are
 * never displaced by newer ones, so a flood cannot erase the trace of a rare job.
 */
import type { ReplicaFindings, ShardingFinding } from '../../../lib/admin-api/sharding-findings.ts';
import { type Cause, CAUSES } from './finding-causes.ts';

/** A row takes at most 1 KiB. */
const ROWS_MAX = 1024;
/** Neither one user at one host, nor one command that many clients send, may fill the table. */
const SHARE_ROWS_MAX = 128;
/** Longer names are cut. */
const NAME_BYTES_MAX = 100;
/** A row that has not been seen for so long makes room for others. This leaves time for weekly jobs. */
const UNSEEN_MS_MAX = 8 * 24 * 3_600_000;
const PURGE_INTERVAL_MS = 60_000;

export type Sender = Pick<ShardingFinding, 'via' | 'user' | 'clientName' | 'library' | 'host'>;

/** The texts must be short and printable. */
export interface FoundRequest extends Pick<ShardingFinding, 'command' | 'script' | 'call'> {
  readonly cause: Cause;
}

export const NO_SENDER: Sender = { via: '', user: '', clientName: '', library: '', host: '' };

/** A connection may keep a row and count in it for as long as it is listed. */
export class FindingRow {
  readonly request: FoundRequest;
  readonly sender: Sender;
  readonly firstAtMs: number;
  lastAtMs: number;
  count = 0;
  isListed = true;

  constructor(request: FoundRequest, sender: Sender, nowMs: number) {
    // The copy does not keep the buffer alive from which the texts were sliced.
    this.request = structuredClone(request);
    this.sender = sender;
    this.firstAtMs = this.lastAtMs = nowMs;
  }
}

/** Makes names that a client has chosen short and printable. They have one character per byte. */
export function senderOf({ via, user, clientName, library, host }: Sender): Sender {
  return {
    via,
    user: shown(user),
    clientName: shown(clientName),
    library: shown(library),
    host: shown(host),
  };
}

export class FindingTable {
  readonly #sinceMs: number;
  readonly #rows = new Map<string, FindingRow>();
  readonly #overflows = new Map<Cause, FindingRow>();
  /** The number of rows in each share. */
  readonly #shares = new Map<string, number>();
  #purgedAtMs: number;

  /** All times are those of the wall clock. */
  constructor(nowMs: number) {
    this.#sinceMs = this.#purgedAtMs = nowMs;
  }

  /** `sender` must come from `senderOf`. */
  rowOf(request: FoundRequest, sender: Sender, nowMs: number): FindingRow {
    const { cause, command, script, call } = request;
    const { via, user, clientName, library, host } = sender;
    const key = [cause, command, script, call, via, user, clientName, library, host].join('\n');
    const known = this.#rows.get(key);
    if (known !== undefined) return known;
    if (Math.abs(nowMs - this.#purgedAtMs) >= PURGE_INTERVAL_MS) this.#purge(nowMs);
    const isShareFull = (share: string): boolean => (this.#shares.get(share) ?? 0) >= SHARE_ROWS_MAX;
    if (this.#rows.size >= ROWS_MAX || sharesOf(request, sender).some(isShareFull))
      return this.#overflowOf(cause, nowMs);
    const row = new FindingRow(request, sender, nowMs);
    this.#rows.set(key, row);
    this.#addToShares(row);
    return row;
  }

  report(): ReplicaFindings {
    return {
      sinceMs: this.#sinceMs,
      findings: [...this.#rows.values(), ...this.#overflows.values()].map(findingOf),
    };
  }

  #overflowOf(cause: Cause, nowMs: number): FindingRow {
    const row =
      this.#overflows.get(cause) ??
      new FindingRow({ cause, command: '', script: '', call: '' }, NO_SENDER, nowMs);
    this.#overflows.set(cause, row);
    return row;
  }

  #addToShares({ request, sender }: FindingRow): void {
    for (const share of sharesOf(request, sender))
      this.#shares.set(share, (this.#shares.get(share) ?? 0) + 1);
  }

  #purge(nowMs: number): void {
    this.#purgedAtMs = nowMs;
    this.#shares.clear();
    for (const [key, row] of this.#rows) {
      row.isListed = nowMs - row.lastAtMs <= UNSEEN_MS_MAX;
      if (row.isListed) this.#addToShares(row);
      else this.#rows.delete(key);
    }
  }
}

function sharesOf({ cause, command, script }: FoundRequest, { user, host }: Sender): string[] {
  return [`${user}\n${host}`, `${cause}\n${command}\n${script}`];
}

function findingOf({ request, sender, count, firstAtMs, lastAtMs }: FindingRow): ShardingFinding {
  const { cause, ...what } = request;
  const { reason, remedy } = CAUSES[cause];
  return { reason, ...what, ...sender, remedy, isOverflow: sender === NO_SENDER, count, firstAtMs, lastAtMs };
}

function shown(name: string): string {
  return Buffer.from(name.slice(0, NAME_BYTES_MAX), 'latin1')
    .toString()
    .replaceAll(/\p{Cc}/gu, '?');
}
