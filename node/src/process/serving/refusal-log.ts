/**
 * Logs when the replica starts and stops refusing writes. A queue at its quota does both many times a second,
 * so refusals that follow each other closely count as one episode. Its start is always logged at once.
 */
import { REFUSAL_ADVICE, type RefusalCause, type WritesRefused } from '../../../lib/admin-api/capacity.ts';

/**
 * If an episode starts within this time after the previous one, it ends only after this much time has passed
 * without a refusal.
 */
const CALM_MS = 60_000;

export type RefusalNotice = (name: 'writes-refused' | 'writes-resumed', text: string) => void;

interface Episode {
  readonly startMs: number;
  /** The time without a refusal after which it ends. */
  readonly calmMs: number;
  readonly loggedCauses: Set<RefusalCause>;
  /** When writes were first accepted again. Undefined while they are refused. */
  acceptedFromMs: number | undefined;
}

export class RefusalLog {
  readonly #notice: RefusalNotice;
  #episode: Episode | undefined;
  #lastEndMs = -Infinity;

  constructor(notice: RefusalNotice) {
    this.#notice = notice;
  }

  /** Call this periodically with the present state. */
  review(refused: WritesRefused | undefined, nowMs: number): void {
    if (refused !== undefined) this.#noteRefused(refused, nowMs);
    else if (this.#episode !== undefined) this.#noteAccepted(this.#episode, nowMs);
  }

  #noteRefused({ cause, message }: WritesRefused, nowMs: number): void {
    const calmMs = nowMs - this.#lastEndMs < CALM_MS ? CALM_MS : 0;
    this.#episode ??= { startMs: nowMs, calmMs, loggedCauses: new Set(), acceptedFromMs: undefined };
    this.#episode.acceptedFromMs = undefined;
    if (this.#episode.loggedCauses.has(cause)) return;
    this.#episode.loggedCauses.add(cause);
    this.#notice('writes-refused', `${message} Reads and deletes still work. ${REFUSAL_ADVICE[cause]}`);
  }

  #noteAccepted(episode: Episode, nowMs: number): void {
    const acceptedFromMs = (episode.acceptedFromMs ??= nowMs);
    if (nowMs - acceptedFromMs < episode.calmMs) return;
    this.#episode = undefined;
    this.#lastEndMs = nowMs;
    const duration = secondsText(acceptedFromMs - episode.startMs);
    this.#notice(
      'writes-resumed',
      episode.calmMs === 0
        ? `writes that add data are accepted again, after they were refused for ${duration}`
        : `writes that add data have been accepted for ${secondsText(episode.calmMs)}, after they were refused at times for ${duration}`,
    );
  }
}

function secondsText(durationMs: number): string {
  return `${Math.round(durationMs / 1000)} s`;
}
