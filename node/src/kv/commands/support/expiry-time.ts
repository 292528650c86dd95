/** Converts TTL and expiry arguments into absolute expiry times, in Unix milliseconds. */
import { addIntegers, type Integer, multiplyIntegers, parseInteger } from '../../../../lib/redis/integer.ts';
import type { ErrorReply } from '../../../../lib/redis/reply.ts';
import { invalidExpireTime, NOT_AN_INTEGER } from '../../error-replies.ts';

export interface ExpiryKind {
  readonly unitMs: 1 | 1000;
  /** The amount is a Unix time instead of a TTL. */
  readonly absolute: boolean;
}

/** The kinds by the keyword that `SET` has for them. */
export const EXPIRY_KINDS = {
  EX: { unitMs: 1000, absolute: false },
  PX: { unitMs: 1, absolute: false },
  EXAT: { unitMs: 1000, absolute: true },
  PXAT: { unitMs: 1, absolute: true },
} as const satisfies Record<string, ExpiryKind>;

/** Returns undefined if the expiry time overflows 64 bits. The amount may be negative or lie in the past. */
export function expiryMs(amount: Integer, kind: ExpiryKind, nowMs: number): number | undefined {
  const milliseconds = multiplyIntegers(amount, kind.unitMs);
  if (milliseconds === undefined) return undefined;
  const expiry = kind.absolute ? milliseconds : addIntegers(milliseconds, nowMs);
  return expiry === undefined ? undefined : Number(expiry);
}

/** Parses the amount of `SET` and similar commands, which must be positive. `name` is in lower case. */
export function positiveExpiryMs(
  text: string,
  kind: ExpiryKind,
  nowMs: number,
  name: string,
): number | ErrorReply {
  const amount = parseInteger(text);
  if (amount === undefined) return NOT_AN_INTEGER;
  if (amount <= 0) return invalidExpireTime(name);
  return expiryMs(amount, kind, nowMs) ?? invalidExpireTime(name);
}

/** A read's clock may be ahead of the log's time, which decides on expiry. The TTL is then 0. */
export function ttlMs(expiry: number, nowMs: number): number {
  return Math.max(0, expiry - nowMs);
}

export const EXPIRE_CONDITIONS = ['NX', 'XX', 'GT', 'LT'] as const;
export type ExpireCondition = (typeof EXPIRE_CONDITIONS)[number];

/** `current` is 0 if there is no expiry time, which counts as an infinite TTL. */
export function meetsCondition(condition: ExpireCondition, current: number, proposed: number): boolean {
  switch (condition) {
    case 'NX':
      return current === 0;
    case 'XX':
      return current !== 0;
    case 'GT':
      return current !== 0 && proposed > current;
    case 'LT':
      return current === 0 || proposed < current;
  }
}
