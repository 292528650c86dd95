/**
 * A command in a session, as the arguments of one command of the log:
 *
 *     session, sequence, fingerprint, code, then the command's own arguments
 *
 * Only our servers write this, after they have checked it.
 */
import assert from 'node:assert/strict';
import { INTERNAL } from './internal-codes.ts';
import type { QueuedCommand } from './multi-exec.ts';

const HEAD = 4;

/** Identifies a client's request. */
export interface OnceKey {
  readonly session: string;
  /** From 1 to 2^53 − 1. It increases with each new request in the session. */
  readonly sequence: number;
}

/** A session id has 16 hexadecimal digits, enough to prevent guessing and collisions. */
export const SESSION_PATTERN = /^[0-9a-f]{16}$/;

/** Undefined unless the text is a whole number from 1 to 2^53 − 1. */
export function parseSequence(text: string): number | undefined {
  if (!/^[1-9][0-9]{0,15}$/.test(text)) return undefined;
  const sequence = Number(text);
  return Number.isSafeInteger(sequence) ? sequence : undefined;
}

/**
 * `fingerprint`: a hash of the client's whole request, which detects another request with the same number.
 */
export function encodeOnce(
  { session, sequence }: OnceKey,
  fingerprint: string,
  code: number,
  args: readonly string[],
): string[] {
  assert(mayBeInside(code), 'sessions-do-not-nest: a command in a session is not one about sessions');
  return [session, String(sequence), fingerprint, String(code), ...args];
}

/** Returns the session and the sequence number of a `once` command. */
export function keyOfOnce([session = '', sequence]: readonly string[]): OnceKey {
  return { session, sequence: Number(sequence) };
}

/** Returns the command that a `once` command wraps. */
export function commandOfOnce(args: readonly string[]): QueuedCommand {
  return { code: Number(args[HEAD - 1]), args: args.slice(HEAD) };
}

function mayBeInside(code: number): boolean {
  return code !== INTERNAL.once && code !== INTERNAL.openSession && code !== INTERNAL.endSession;
}
