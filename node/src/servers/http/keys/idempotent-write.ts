/**
 * A write request. With an `Idempotency-Key` it is executed once, however often it is sent. The key names a
 * session and a sequence number, the session stores the reply, and the same reply yields the same response.
 */
import { createHash } from 'node:crypto';
import type { Request, Response } from 'express';
import { InvalidInput } from '../../../../lib/errors.ts';
import { inDatabase } from '../../../kv/wrappers/in-database.ts';
import { INTERNAL } from '../../../kv/wrappers/internal-codes.ts';
import {
  encodeOnce,
  type OnceKey,
  parseSequence,
  SESSION_PATTERN,
} from '../../../kv/wrappers/session-command.ts';
import type { Reply } from '../../../../lib/redis/reply.ts';
import { loginOf } from '../client-guard.ts';
import type { Answered, RequestQueue } from '../request-queue.ts';

/** The length of the truncated SHA-256, which is enough to rule out collisions between requests. */
const FINGERPRINT_BYTES = 16;

export class IdempotentWrite {
  readonly #calls: RequestQueue;
  readonly #request: Request;
  readonly #response: Response;
  readonly #database: number;
  readonly #key: OnceKey | undefined;

  /** Throws `InvalidInput` if the `Idempotency-Key` is malformed. */
  constructor(calls: RequestQueue, request: Request, response: Response, database = 0) {
    this.#calls = calls;
    this.#request = request;
    this.#response = response;
    this.#database = database;
    this.#key = parseKey(request.headers['idempotency-key']);
  }

  /** Proposes a command for the log. `body` is the complete request body. */
  run(body: Buffer, innerCode: number, innerArgs: readonly string[], answered: Answered): void {
    const { code, args } = inDatabase(this.#database, 'write', innerCode, innerArgs);
    if (this.#key === undefined) {
      this.#calls.write(loginOf(this.#request), code, args, answered);
      return;
    }
    const once = encodeOnce(this.#key, fingerprintOf(this.#request, body), code, args);
    this.#calls.write(loginOf(this.#request), INTERNAL.once, once, (outcome) => {
      if (!Array.isArray(outcome)) {
        answered(outcome);
        return;
      }
      const [replayed, reply] = outcome as [number, Reply];
      if (replayed === 1) this.#response.setHeader('PaxosKV-Replayed', 'true');
      answered(reply);
    });
  }
}

function parseKey(text: string | string[] | undefined): OnceKey | undefined {
  if (text === undefined) return undefined;
  // The IETF draft specifies a quoted string, but PaxosKV first accepted a bare one. Both name the same key.
  const [session = '', number = '', ...more] = String(text)
    .replace(/^"(.*)"$/, '$1')
    .split('/');
  const sequence = parseSequence(number);
  if (!SESSION_PATTERN.test(session) || sequence === undefined || more.length > 0) {
    const rule =
      'must be SESSION/SEQUENCE, optionally in double quotes, where SESSION is 16 lowercase hexadecimal digits and SEQUENCE is an integer from 1 to 2^53 - 1';
    throw new InvalidInput('Idempotency-Key', text, rule);
  }
  return { session, sequence };
}

/**
 * Hashes everything that defines the request. This must never change, because a client may retry a request
 * across an upgrade. The database is part of the URL.
 */
function fingerprintOf(request: Request, body: Buffer): string {
  const { method, originalUrl, headers } = request;
  const conditions = [headers['if-match'] ?? null, headers['if-none-match'] ?? null];
  const head = JSON.stringify(['http', method, originalUrl, ...conditions, headers['content-type'] ?? null]);
  return createHash('sha256').update(`${head}\n`).update(body).digest('binary').slice(0, FINGERPRINT_BYTES);
}
