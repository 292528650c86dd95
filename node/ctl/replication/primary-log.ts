/** Reads the log of a primary from its admin ports. */
import { setTimeout as pause } from 'node:timers/promises';
import {
  RETAIN_HEADER,
  STANDBY_HEADER,
  SUPPORTS_HEADER,
  WAIT_HEADER,
  WAITED_HEADER,
} from '../../lib/admin-api/log-headers.ts';
import type { FollowingStatus } from '../../lib/admin-api/replication.ts';
import { DIGEST } from '../../lib/admin-api/replica-status.ts';
import { listOf, object, parseResponse } from '../../lib/admin-api/response-fields.ts';
import { entryChecksum } from '../../src/codec/wal-record.ts';
import type { Slot } from '../../src/paxos/ballot.ts';
import { type LogPiece, logPieceOf } from '../archive/replica-reader.ts';
import { CannotFollow, otherHistory, RESEED } from './cannot-follow.ts';
import { type Answer, type ClusterLink, jsonOf } from './cluster-link.ts';
import { NEVER } from './current-at.ts';
import type { TimedExcerpt } from './log-source.ts';

/** The response to `GET /v1/digests`. */
const DIGESTS = object({ digests: listOf(DIGEST) });

/** How often the standby of an idle primary learns that it is still current. */
const HEARTBEAT_MS = 250;
/** Each read costs both clusters a round of messages, so a standby that is current reads in batches. */
const READ_INTERVAL_MS = 20;
/** A replica that answers without entries and without waiting is not asked more often than this. */
const RETRY_MS = 50;
/** A different history is a final verdict, so a primary's log must be too short for this long. */
const SHORT_LOG_MS = 2_000;

type Position = Pick<FollowingStatus, 'primary' | 'slot' | 'checksum'>;
interface Piece extends LogPiece, Pick<Answer, 'endpoint' | 'connection'> {
  /** The time in `end` was read no earlier than this, by the monotonic clock of this process. */
  readonly readAtMs: number;
}

export class PrimaryLog {
  readonly #link: ClusterLink;
  readonly #standby: string;
  readonly #replayed: () => Position | null | undefined;
  readonly #supports: () => number;

  /**
   * `standby` is a cluster ID, `replayed` returns how far that cluster is known to be, and `supports` the
   * highest cluster version that it can follow.
   */
  constructor(
    link: ClusterLink,
    standby: string,
    replayed: () => Position | null | undefined,
    supports: () => number,
  ) {
    this.#supports = supports;
    this.#link = link;
    this.#standby = standby;
    this.#replayed = replayed;
  }

  /** A `LogSource` that ends only by failing. */
  async *read(start: FollowingStatus, signal: AbortSignal): AsyncGenerator<TimedExcerpt, void> {
    const { primary } = start;
    // Any new connection may lead to a primary that has restarted with older disks.
    const verified = new WeakSet<object>();
    let position: Position = start;
    let heartbeatAtMs = 0;
    let reading = NEVER;
    for (let waitMs = 0; ; waitMs = HEARTBEAT_MS) {
      const beganMs = performance.now();
      const replayed = this.#replayed();
      if (replayed?.primary === primary && replayed.slot > position.slot) position = replayed;
      const piece = await this.#readFrom(start, position.slot + 1, waitMs, signal);
      const { entries, end, digest, connection } = piece;
      if (!verified.has(connection) || (end?.last ?? Infinity) < position.slot) {
        await this.#requireSameHistory(position, start, piece, signal);
        verified.add(connection);
      }
      if (end !== undefined) reading = { logTimeMs: Math.floor(end.timeMs), atMs: piece.readAtMs };
      const last = entries.at(-1);
      if (last !== undefined) position = { primary, slot: last.slot, checksum: entryChecksum(last) };
      const through = position.slot;
      const isAtEnd = end !== undefined && end.last <= through;
      if (last !== undefined || performance.now() >= heartbeatAtMs) {
        heartbeatAtMs = performance.now() + HEARTBEAT_MS - RETRY_MS;
        const completeThroughMs = isAtEnd ? Math.floor(end.timeMs) : 0;
        yield {
          primary,
          entries,
          through,
          digest,
          completeThroughMs,
          reading,
          primarySlot: Math.max(through, end?.last ?? 0),
        };
      }
      const restMs = beganMs + (last === undefined ? RETRY_MS : READ_INTERVAL_MS) - performance.now();
      if (restMs > 0 && (isAtEnd || last === undefined)) await pause(restMs, undefined, { signal });
    }
  }

  async #readFrom(
    { primary, slot }: Position,
    from: Slot,
    waitMs: number,
    signal: AbortSignal,
  ): Promise<Piece> {
    // A restarted primary takes this slot as replayed, so it must not be one that has only been read.
    const retained = Math.min(from, this.#replayed()?.slot ?? slot);
    const sentAtMs = performance.now();
    return await this.#link.ask({
      path: `/v1/log/entries?from=${from}`,
      headers: {
        [WAIT_HEADER]: String(waitMs),
        [RETAIN_HEADER]: String(retained),
        [STANDBY_HEADER]: this.#standby,
        [SUPPORTS_HEADER]: String(this.#supports()),
      },
      signal,
      parse: (answer) => {
        const piece = pieceOf(answer, primary, from);
        const { endpoint, connection, headers } = answer;
        const waitedMs = Number(headers[WAITED_HEADER]);
        const readAtMs = Math.min(performance.now(), sentAtMs + waitedMs);
        if (piece !== undefined) return { ...piece, endpoint, connection, readAtMs };
        throw new CannotFollow(
          'gap',
          `the primary has removed slot ${from} from its log before the standby read it`,
          'the standby keeps its data; to follow again, pass an --archive that has this slot, or seed it anew',
        );
      },
    });
  }

  /**
   * Compares the last entry that was read. If either side no longer has it, compares the digest instead. If
   * that is unknown too, only the digest at the end of the next run can reveal a difference.
   */
  async #requireSameHistory(
    { primary, slot, checksum }: Position,
    start: FollowingStatus,
    next: Piece,
    signal: AbortSignal,
  ): Promise<void> {
    const path = `/v1/log/entries?from=${slot}`;
    const headers = { [STANDBY_HEADER]: this.#standby };
    const deadlineMs = performance.now() + SHORT_LOG_MS;
    for (;;) {
      const isLate = performance.now() > deadlineMs;
      const piece = await this.#link.ask({
        path,
        headers,
        signal,
        parse: (answer) => pieceOf(answer, primary, slot),
      });
      const entry = piece?.entries[0];
      if (entry !== undefined && checksum !== null) {
        if (entryChecksum(entry) === checksum) return;
        break;
      }
      if (piece === undefined || entry !== undefined) {
        const digest = await this.#digestAt(start.slot, next, signal);
        if (digest === undefined || digest === start.digest) return;
        break;
      }
      if (isLate) break;
      await pause(HEARTBEAT_MS, undefined, { signal });
    }
    throw otherHistory(next.endpoint, slot);
  }

  /** Asks the replica that sent the piece, because this response does not name its cluster. */
  async #digestAt(slot: Slot, { endpoint }: Piece, signal: AbortSignal): Promise<string | undefined> {
    const find = (json: unknown): string | undefined =>
      parseResponse(DIGESTS, json).digests.find((each) => each.slot === slot)?.value;
    const { results, failures } = await this.#link.askAll(
      { path: '/v1/digests', signal, parse: (answer) => jsonOf(answer, find) },
      [endpoint],
    );
    if (failures[0] !== undefined) throw failures[0];
    return results[0];
  }
}

function pieceOf(answer: Answer, primary: string, from: Slot): LogPiece | undefined {
  const cluster = String(answer.headers['paxoskv-cluster'] ?? '');
  if (cluster === '' || cluster === primary) return logPieceOf(answer.endpoint, primary, from, answer);
  throw new CannotFollow(
    'cluster',
    `${answer.endpoint} belongs to cluster ${cluster}, but the standby follows cluster ${primary}`,
    `check --primary. If the primary was restored or recovered, ${RESEED}`,
  );
}
