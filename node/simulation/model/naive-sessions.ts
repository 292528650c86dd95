/**
 * A model of sessions that is as simple as possible and independent of the real table. It is a list with the
 * least recently used session first, and is searched linearly.
 */
import { isGrowthRefusal } from '../../src/kv/error-replies.ts';
import {
  ErrorReply,
  KeyedReply,
  MapReply,
  NULL_ARRAY,
  ProtocolReply,
  type Reply,
  Resp3Scalar,
  Status,
} from '../../lib/redis/reply.ts';
import type { SessionLimits } from '../../src/kv/state/session-limits.ts';

interface Session {
  readonly id: string;
  sequence: number;
  fingerprint: string;
  reply: Reply;
  /** Undefined if there is no reply yet, or if the reply was not stored. */
  replyBytes: number | undefined;
}

/**
 * The size of a session without its reply. It is duplicated here because it determines which session is
 * evicted.
 */
const SESSION_BYTES = 256;

export class NaiveSessions {
  readonly #limits: SessionLimits;
  #list: Session[] = [];

  constructor(limits: SessionLimits) {
    this.#limits = limits;
  }

  open(id: string): boolean {
    if (this.#list.some((session) => session.id === id)) return false;
    this.#list.push({ id, sequence: 0, fingerprint: '', reply: null, replyBytes: undefined });
    this.#evict();
    return true;
  }

  end(id: string): number {
    const before = this.#list.length;
    this.#list = this.#list.filter((session) => session.id !== id);
    return before - this.#list.length;
  }

  once(id: string, sequence: number, fingerprint: string, execute: () => Reply): Reply {
    const session = this.#list.find((each) => each.id === id);
    if (session === undefined) {
      return new ErrorReply(
        'NOSESSION the session does not exist, or was closed or evicted; this request was not executed, but an earlier attempt may have been',
      );
    }
    this.#list = [...this.#list.filter((each) => each !== session), session];
    if (sequence < session.sequence) {
      return new ErrorReply(
        `OLDSEQUENCE sequence number ${sequence} is below the session's latest, ${session.sequence}; this request was not executed, but an earlier attempt may have been`,
      );
    }
    if (sequence === session.sequence) {
      if (fingerprint !== session.fingerprint) {
        return new ErrorReply(
          'OTHERREQUEST this sequence number was used for another request; this request was not executed',
        );
      }
      if (session.replyBytes !== undefined) return [1, session.reply];
      const { replyBytesMax } = this.#limits;
      return new ErrorReply(
        `REPLYNOTKEPT the request was already executed, but its reply exceeded ${replyBytesMax} bytes and was not stored`,
      );
    }
    const reply = execute();
    // Nothing was executed, so the sequence number may be reused.
    if (isGrowthRefusal(reply)) return reply;
    const bytes = textBytes(reply);
    Object.assign(session, { sequence, fingerprint, reply });
    session.replyBytes = bytes > this.#limits.replyBytesMax ? undefined : bytes;
    this.#evict();
    return [0, reply];
  }

  #evict(): void {
    const bytes = (): number =>
      this.#list.reduce((sum, { replyBytes = 0 }) => sum + SESSION_BYTES + replyBytes, 0);
    while (this.#list.length > this.#limits.sessionsMax || bytes() > this.#limits.bytesMax)
      this.#list.shift();
  }
}

/**
 * The length of the text that the real table stores: one character for the type, then the content and its
 * delimiters.
 */
export function textBytes(reply: Reply): number {
  if (reply === null || reply === NULL_ARRAY) return 1;
  if (typeof reply === 'number' || typeof reply === 'bigint') return 2 + String(reply).length;
  if (typeof reply === 'string') return lengthened(reply.length);
  if (reply instanceof Status) return lengthened(reply.text.length);
  if (reply instanceof ErrorReply) return lengthened(reply.message.length);
  if (reply instanceof Resp3Scalar) return lengthened(reply.signed.length);
  if (reply instanceof ProtocolReply) return textBytes([reply.resp2, reply.resp3]);
  if (reply instanceof KeyedReply || reply instanceof MapReply)
    return reply.entries
      .flat()
      .reduce<number>((sum, each) => sum + textBytes(each), 2 + String(reply.entries.length).length);
  if (!isArray(reply)) throw new Error('no command of the workload returns this kind of reply');
  return reply.reduce<number>((sum, each) => sum + textBytes(each), 2 + String(reply.length).length);
}

function isArray(reply: Reply): reply is readonly Reply[] {
  return Array.isArray(reply);
}

function lengthened(length: number): number {
  return 2 + String(length).length + length;
}
