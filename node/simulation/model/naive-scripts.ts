/** The one script of the simulator's load, and what it must do, written down a second time without Lua. */
import { hash } from 'node:crypto';
import { ErrorReply, OK, type Reply } from '../../src/redis/reply.ts';

/** Its second argument says how it ends, after its writes. */
export const SCRIPT = `local count = redis.call('INCRBY', 'n' .. KEYS[1], 1)
local length = redis.call('RPUSH', 'l' .. KEYS[1], ARGV[1])
redis.call('DEL', KEYS[1])
if ARGV[2] == 'fails' then error('failed', 0) end
if ARGV[2] == 'runs away' then string.rep('x', 2 ^ 29) end
if ARGV[2] == 'is large' then string.rep('x', 40 * 2 ^ 20) end
return {count, length}`;
export const SCRIPT_SHA = hash('sha1', SCRIPT);
export const SCRIPT_ENDINGS = ['returns', 'returns', 'fails', 'runs away', 'is large'];

const DEFINITION_BYTES = 96;
const MIB = 2 ** 20;

export class NaiveScripts {
  isStored = false;
  /** The memory budget that the log has set for version 4. */
  budgetBytes = 32 * MIB;
  #batchHasRunaway = false;

  get bytes(): number {
    return this.isStored ? DEFINITION_BYTES + SCRIPT_SHA.length + SCRIPT.length : 0;
  }

  beginBatch(): void {
    this.#batchHasRunaway = false;
  }

  flush(): Reply {
    this.isStored = false;
    return OK;
  }

  /** With the arguments of `EVAL` or `EVALSHA`. */
  run(
    [script, , key = '', value = '', ending]: readonly string[],
    version: number,
    refuseGrowth: () => Reply | undefined,
    call: (name: string, ...args: string[]) => Reply,
  ): Reply {
    this.isStored ||= script === SCRIPT;
    if (!this.isStored) return new ErrorReply('NOSCRIPT No matching script. Please use EVAL.');
    const refusal = refuseGrowth();
    if (refusal instanceof ErrorReply) return errorAt(1, refusal.message);
    const bytesMax = Math.min(256 * MIB, version < 4 ? Infinity : this.budgetBytes);
    const isTooLarge = ending === 'is large' && (this.#batchHasRunaway || bytesMax <= 40 * MIB);
    if (ending === 'runs away' || isTooLarge) return this.#runAway(bytesMax);
    const replies = [call('INCRBY', `n${key}`, '1'), call('RPUSH', `l${key}`, value)];
    call('DEL', key);
    return ending === 'fails' ? errorAt(4, 'ERR failed') : replies;
  }

  #runAway(bytesMax: number): Reply {
    const message = this.#batchHasRunaway
      ? 'BUSY a script just before this one ran out of its budget, which left too little for this one: it has changed nothing, try again'
      : `ERR the script ran out of its budget of ${bytesMax} bytes: it has changed nothing, do the work in parts. script: ${SCRIPT_SHA}`;
    this.#batchHasRunaway = true;
    return new ErrorReply(message);
  }
}

function errorAt(line: number, message: string): Reply {
  return new ErrorReply(`${message} script: ${SCRIPT_SHA}, on @user_script:${line}.`);
}
