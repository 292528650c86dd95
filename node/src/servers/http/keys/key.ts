/**
 * Validates the keys that clients send. Internally a key is a byte string with one character per byte
 * (latin1).
 */
import { CREATED_KEY_BYTES_MAX } from '../../../kv/limits.ts';
import type { Problem } from '../transport/problem.ts';

/** Returns the problem with a key, or undefined if the key is valid. */
export function keyProblem(key: string, bytesMax: number = CREATED_KEY_BYTES_MAX): Problem | undefined {
  if (key.length <= bytesMax) return undefined;
  return {
    status: 414,
    name: 'key-too-long',
    title: 'Key too long',
    detail: `a key must be at most ${bytesMax} bytes: it is ${key.length}`,
    more: { bytesMax },
  };
}

/**
 * Clients normalize a path before sending it, so the keys `.` and `..` never arrive in one. The remaining
 * path names no key, and must not be mistaken for a listing or for an absent key.
 */
export function keyMissing(): Problem {
  return {
    status: 400,
    name: 'invalid-input',
    title: 'Invalid input',
    detail:
      'the path must end with a key. HTTP clients remove . and .. from paths, so request those keys as ' +
      '/v1/kv?key=.. (to list keys, use /v1/kv without a trailing slash)',
  };
}

/** Returns the UTF-8 bytes of a text, such as a JSON string or a decoded path. */
export function bytesOf(text: string): string {
  return Buffer.from(text, 'utf8').toString('latin1');
}
