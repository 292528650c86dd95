/**
 * Implements a put with an absolute expiry time. `kv.put` takes only a TTL, and its meaning must be the same
 * on all replicas, including those of the previous release. The expiry time is therefore set by a PEXPIREAT
 * that follows the put in the same transaction.
 */
import assert from 'node:assert/strict';
import { InvalidInput } from '../../../../lib/errors.ts';
import { commandByName } from '../../../kv/execution/registry.ts';
import type { Condition } from '../../../kv/wrappers/condition.ts';
import { INTERNAL } from '../../../kv/wrappers/internal-codes.ts';
import type { Reply } from '../../../../lib/redis/reply.ts';
import type { QueuedCommand } from '../../../kv/wrappers/multi-exec.ts';
import { encodeTxn } from '../../../kv/wrappers/conditional-txn.ts';

/**
 * The largest expiry time that Redis clients can set. At this size a JSON number is exact to about a second.
 */
const EXPIRY_MAX = 2 ** 63;

const PEXPIREAT = commandByName('PEXPIREAT');
assert(PEXPIREAT !== undefined, 'a key can be given an expiry time');
const { code: EXPIRE } = PEXPIREAT;

/** Whether the command sets the expiry time of the preceding put. Such a command has no result of its own. */
export function isExpiry({ code }: QueuedCommand): boolean {
  return code === EXPIRE;
}

export function putUntil(key: string, value: string, expiresAtMs: number): QueuedCommand[] {
  const expiry = expiresAtMs < EXPIRY_MAX ? BigInt(expiresAtMs) : 2n ** 63n - 1n;
  return [
    { code: INTERNAL.put, args: [key, value, '', '', ''] },
    { code: EXPIRE, args: [key, String(expiry)] },
  ];
}

/** Wraps the commands from `putUntil` in a condition, and returns the arguments for `kv.txn`. */
export function conditionalPutUntil(put: readonly QueuedCommand[], condition: Condition): string[] {
  const key = put[0]?.args[0] as string;
  return encodeTxn({
    comparisons: [{ key, condition }],
    success: put,
    failure: [{ code: INTERNAL.watch, args: [key] }],
  });
}

/** Converts the transaction's reply to the reply that `kv.put` would have given. */
export function replyOfPutUntil(reply: Reply): Reply {
  const [succeeded, [first]] = reply as readonly [number, readonly [readonly number[]]];
  return succeeded === 1 ? first : [0, first[1] as number, 0];
}

/** Throws `InvalidInput`. */
export function checkExpiry(name: string, value: unknown): number {
  if (typeof value === 'number' && Number.isInteger(value) && value >= 1 && value <= EXPIRY_MAX) return value;
  throw new InvalidInput(name, value, 'must be a Unix time in milliseconds, from 1 to 2^63');
}

/** Parses the parameter `expiresAtMs`. */
export function expiryParameter(values: ReadonlyMap<string, string>): number | undefined {
  const text = values.get('expiresAtMs');
  if (text === undefined) return undefined;
  if (values.has('ttl')) throw new InvalidInput('expiresAtMs', text, 'cannot be combined with ttl');
  return checkExpiry('expiresAtMs', /^\d{1,19}$/.test(text) ? Number(text) : text);
}
