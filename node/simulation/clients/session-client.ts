/**
 * The behavior of a client in a session: it numbers its requests, and retries a request until it gets a
 * reply. Occasionally it misuses the session on purpose.
 */
import { INTERNAL } from '../../src/kv/wrappers/internal-codes.ts';
import { encodeOnce } from '../../src/kv/wrappers/session-command.ts';
import { isGrowthRefusal } from '../../src/kv/error-replies.ts';
import { ErrorReply, OK } from '../../lib/redis/reply.ts';
import { Failure, type Outcome } from '../../src/replica/replica-api.ts';
import type { Random } from '../random.ts';

export interface Call {
  readonly code: number;
  readonly args: readonly string[];
}

/** The fraction of replies that are lost on the way to the client, so that it retries. */
const LOST_ANSWER_SHARE = 0.1;
/** The fraction of requests with a sequence number that is too low or was used for another request. */
const WRONG_SHARE = 0.06;
/** The fraction of requests that are resent unchanged after being rejected for lack of space. */
const INSIST_SHARE = 0.5;
const END_SHARE = 0.02;

export class SessionClient {
  readonly #random: Random;
  #id: string | undefined;
  #sequence = 0;
  #requests = 0;
  /** The request that was sent and is not yet known to be executed. */
  #open: Call | undefined;
  /** The latest request that is known to be executed. */
  #done: Call | undefined;

  constructor(random: Random) {
    this.#random = random;
  }

  /** Returns the next call. `drawWrite` generates the write that it wraps. */
  draw(drawWrite: () => Call): Call {
    if (this.#open !== undefined) return this.#open;
    const id = this.#id;
    if (id === undefined) return { code: INTERNAL.openSession, args: [this.#drawId()] };
    if (this.#done !== undefined) {
      if (this.#random.chance(LOST_ANSWER_SHARE)) return this.#done;
      if (this.#random.chance(WRONG_SHARE)) {
        return this.#inSession(id, Math.max(1, this.#sequence - this.#random.integer(0, 1)), drawWrite());
      }
    }
    if (this.#random.chance(END_SHARE)) {
      this.#forget();
      return { code: INTERNAL.endSession, args: [id] };
    }
    this.#sequence += this.#random.integer(1, 3);
    this.#open = this.#inSession(id, this.#sequence, drawWrite());
    return this.#open;
  }

  /** Records the outcome of a call. It is not called for a call that never gets one. */
  settled({ code, args }: Call, outcome: Outcome): void {
    if (outcome instanceof Failure) return;
    if (code === INTERNAL.openSession && outcome === OK) {
      this.#forget();
      this.#id = args[0];
    }
    if (code !== INTERNAL.once || args[0] !== this.#id) return;
    if (outcome instanceof ErrorReply && outcome.message.startsWith('NOSESSION')) this.#forget();
    else if (args === this.#open?.args) {
      const refused = isGrowthRefusal(outcome);
      if (refused && this.#random.chance(INSIST_SHARE)) return;
      if (!refused) this.#done = this.#open;
      this.#open = undefined;
    }
  }

  #forget(): void {
    this.#id = undefined;
    this.#sequence = 0;
    this.#open = undefined;
    this.#done = undefined;
  }

  /** Each request gets a unique fingerprint, so the simulator does not need to compute a hash. */
  #inSession(session: string, sequence: number, { code, args }: Call): Call {
    this.#requests += 1;
    return { code: INTERNAL.once, args: encodeOnce({ session, sequence }, `f${this.#requests}`, code, args) };
  }

  #drawId(): string {
    const half = (): string =>
      this.#random
        .integer(0, 2 ** 32 - 1)
        .toString(16)
        .padStart(8, '0');
    return half() + half();
  }
}
