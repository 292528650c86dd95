/**
 * A password or cluster secret. Its text is in a private member, which neither `JSON.stringify` nor
 * `util.inspect` shows, so that it can't get into the log by accident.
 */
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';

/** Digests are compared instead of texts, since they all have the same length. */
const COMPARISON_KEY = randomBytes(32);

export class Secret {
  readonly #text: string;
  readonly #digest: Buffer;

  /** One character per byte. */
  constructor(text: string) {
    this.#text = text;
    this.#digest = digestOf(text);
  }

  /** HMAC-SHA-256 with this secret as the key. */
  authenticate(message: Uint8Array): Buffer {
    return createHmac('sha256', Buffer.from(this.#text, 'latin1')).update(message).digest();
  }

  /** The text itself, to send it to another program. */
  reveal(): string {
    return this.#text;
  }

  /** In constant time. */
  hasDigest(digest: Buffer): boolean {
    return timingSafeEqual(this.#digest, digest);
  }
}

/** The secret with the given text, found in constant time. */
export function matchingSecret(secrets: readonly Secret[], given: string): Secret | undefined {
  const digest = digestOf(given);
  let found: Secret | undefined;
  for (const secret of secrets) {
    if (secret.hasDigest(digest)) found = secret;
  }
  return found;
}

function digestOf(text: string): Buffer {
  return createHmac('sha256', COMPARISON_KEY).update(Buffer.from(text, 'latin1')).digest();
}
