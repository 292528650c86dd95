/** The parts of `MEMORY USAGE` that scripts and connections share. */
import type { ErrorReply } from '../../../lib/redis/reply.ts';
import { ArgumentReader, catchRefusal } from '../declaration/argument-reader.ts';
import { SYNTAX_ERROR } from '../error-replies.ts';

/** The code of `kv.memory.usage`, which takes only the key. */
export const MEMORY_USAGE_CODE = 513;

/** Checks the arguments `USAGE key [SAMPLES count]`. `SAMPLES` has no effect: all elements are counted. */
export function refuseUsageOptions(args: readonly string[]): ErrorReply | undefined {
  return catchRefusal(() => {
    const reader = new ArgumentReader(args, 2);
    if (args.length > 4 || (reader.accept('SAMPLES') && reader.integer() < 0)) return SYNTAX_ERROR;
    return reader.remaining > 0 ? SYNTAX_ERROR : undefined;
  });
}
