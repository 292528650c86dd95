/** What the blocking pops of lists and sorted sets have in common. */
import { ErrorReply, NULL_ARRAY, type Reply } from '../../../../lib/redis/reply.ts';
import type { Run } from '../../declaration/declaration.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import type { PopPlan } from '../../keyspace/wait-plan.ts';
import { parseExtended } from './extended-float.ts';

const NOT_A_TIMEOUT = new ErrorReply('ERR timeout is not a float or out of range');
const TIMEOUT_OUT_OF_RANGE = new ErrorReply('ERR timeout is out of range');
const TIMEOUT_NEGATIVE = new ErrorReply('ERR timeout is negative');

/**
 * Implements a blocking pop from the function that plans it. `run` takes what is there and never blocks, as
 * in a transaction. Outside of one, the replica uses `blockingWrite` to register the client.
 */
export function blockingPop<Args extends readonly string[]>(
  blockingWrite: (args: Args) => PopPlan | ErrorReply,
): {
  readonly blockingWrite: (args: Args) => PopPlan | ErrorReply;
  readonly run: Run<Args>;
} {
  const run: Run<Args> = (keyspace, args) => {
    const plan = blockingWrite(args);
    if (plan instanceof ErrorReply) return plan;
    return popFirstAvailable(keyspace, plan, 'refuse', () => 0) ?? plan.nothing;
  };
  return { blockingWrite, run };
}

/**
 * Pops from the first key that has elements to spare, or returns undefined. `reserved` is how many
 * elements of a key, or of one of its ends, have been offered to clients that have waited longer.
 */
export function popFirstAvailable(
  keyspace: Keyspace,
  plan: PopPlan,
  otherTypes: 'refuse' | 'skip',
  reserved: (key: string, end?: string) => number,
): Reply | undefined {
  keyspace.chargeWork(plan.keys.length / 4);
  for (const key of plan.keys) {
    const record = otherTypes === 'skip' ? keyspace.find(key) : keyspace.findOf(plan.type, key);
    if (record?.type !== plan.type) continue;
    if (plan.length(keyspace, key) <= reserved(key)) continue;
    return plan.take(keyspace, key, reserved(key, plan.end));
  }
  return undefined;
}

/** Plans a command that takes elements from one of its keys. `timeoutText` is the client's argument. */
export function popPlan(
  source: Pick<PopPlan, 'type' | 'length'>,
  request: Pick<PopPlan, 'keys' | 'end' | 'count'>,
  timeoutText: string | undefined,
  takeElements: PopPlan['take'],
  nothing: Reply = NULL_ARRAY,
): PopPlan | ErrorReply {
  const timeoutMs = timeoutOf(timeoutText);
  if (timeoutMs instanceof ErrorReply) return timeoutMs;
  return {
    type: source.type,
    length: source.length,
    keys: request.keys,
    end: request.end,
    count: request.count,
    timeoutMs,
    nothing,
    take: takeElements,
  };
}

/** A text up to this length is never a slice that would keep a longer string in memory. */
const REMEMBERED_BYTES_MAX = 12;
let remembered: { readonly text: string; readonly timeoutMs: number | ErrorReply } | undefined;

/** Parsing takes arithmetic on big integers, and workers send the same timeout with every request. */
function timeoutOf(text = ''): number | ErrorReply {
  if (text.length > REMEMBERED_BYTES_MAX) return parseTimeout(text);
  if (remembered?.text !== text) remembered = { text, timeoutMs: parseTimeout(text) };
  return remembered.timeoutMs;
}

/** Converts seconds, which may have decimals, to milliseconds. 0 means no timeout. */
function parseTimeout(text: string): number | ErrorReply {
  const seconds = parseExtended(text);
  if (seconds === undefined) return NOT_A_TIMEOUT;
  if (seconds === 'infinite') return text.startsWith('-') ? TIMEOUT_NEGATIVE : TIMEOUT_OUT_OF_RANGE;
  const timeoutMs = Math.ceil(Number(seconds.mantissa) * 2 ** seconds.exponent * 1000);
  if (timeoutMs < 0) return TIMEOUT_NEGATIVE;
  return timeoutMs > Number.MAX_SAFE_INTEGER ? TIMEOUT_OUT_OF_RANGE : timeoutMs;
}
