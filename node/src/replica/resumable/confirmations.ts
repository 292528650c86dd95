/** Logs the confirmations that no request has carried, in one command for all sessions. */
import { GATEWAY_RESERVE_BYTES } from '../../kv/state/gateway-limits.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { Failure } from '../replica-api.ts';
import type { LocalSession, SessionHost } from './local-session.ts';

/** The next request of a session usually carries the confirmation within this time. */
const DELAY_MS = 250;
/** Confirmations are not delayed while all gateways keep this much, because one of them may need the room. */
const URGENT_BYTES = 32 * GATEWAY_RESERVE_BYTES;
/** This keeps the command far below the size of a batch. */
export const CONFIRMED_SESSIONS_MAX = 8192;

export class Confirmations {
  readonly #host: SessionHost;
  readonly #sessions = new Set<LocalSession>();
  #dueAtMs = 0;
  #isInFlight = false;
  #hasFailed = false;
  /** See `AttachedSession.needsPromptConfirmation`. */
  #hasPromptSession = false;

  constructor(host: SessionHost) {
    this.#host = host;
  }

  get isUrgent(): boolean {
    return this.#hasPromptSession || this.#host.store.state.gateways.keptBytes > URGENT_BYTES;
  }

  add(session: LocalSession): void {
    if (this.#sessions.size === 0) this.#dueAtMs = this.#host.nowMs() + DELAY_MS;
    this.#sessions.add(session);
    this.#hasPromptSession ||= session.needsPromptConfirmation;
  }

  /** `isAwaited` means that a request of this replica waits for room. */
  work(isAwaited: boolean): void {
    if (this.#sessions.size === 0 || this.#isInFlight) return;
    const isPrompt = (isAwaited || this.isUrgent) && !this.#hasFailed;
    if (!isPrompt && this.#host.nowMs() < this.#dueAtMs) return;
    const sessions: LocalSession[] = [];
    for (const session of this.#sessions) {
      if (sessions.length === CONFIRMED_SESSIONS_MAX) break;
      this.#sessions.delete(session);
      if ((session.stored?.oldest?.position ?? Infinity) <= session.confirmed) sessions.push(session);
    }
    this.#hasPromptSession &&= this.#sessions.size > 0;
    if (sessions.length === 0) return;
    this.#isInFlight = true;
    const args = sessions.flatMap(({ handle, confirmed }) => [handle, confirmed]);
    this.#host.log(INTERNAL.confirmReplies, args, (outcome) => {
      this.#isInFlight = false;
      this.#hasFailed = outcome instanceof Failure;
      if (this.#hasFailed) for (const session of sessions) this.add(session);
    });
  }
}
