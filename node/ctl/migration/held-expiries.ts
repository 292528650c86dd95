/**
 * While paxosctl follows a Redis server, only that server may expire keys, because a write that extends a
 * key's TTL can arrive after the old expiry time. Expiry times are therefore shifted centuries into the
 * future, and restored at the switch. See docs/internals/decisions/0045.
 */
import type { Reply } from '../../lib/redis/reply.ts';
import { CommandFailure, throwIfInterrupted } from '../../lib/cli/failure.ts';
import { IMPORT_STATE_KEY } from '../../src/kv/state/import-state.ts';
import { commandIn } from '../redis/database-commands.ts';
import type { RedisSession } from '../redis/redis-session.ts';

/**
 * Expiry times before the year 2527 are shifted into the years 3084 to 3642, which are also valid for hash
 * fields.
 */
const SPAN_MS = 2 ** 44;
const SHIFT_MS = 2 ** 45;

/**
 * The maximum number of keys or fields per script call. Long values need smaller pages, because the budget
 * includes the data that is kept for a rollback.
 */
const PAGE_ITEMS_MAX = 1_000;
/** The page size shrinks quickly and grows slowly, since a call that exceeds the budget is wasted. */
const PAGE_SHRINKING = 4;
const PAGE_GROWTH = 1.1;

/** The kinds of expiry times that the copy has shifted. The switch scans only for these. */
export interface Held {
  readonly keys: boolean;
  readonly fields: boolean;
}

const RELEASED = `local function released(ms)
  return ms >= ${SHIFT_MS} and ms < ${SHIFT_MS + SPAN_MS} and string.format('%.0f', ms - ${SHIFT_MS})
end`;

/**
 * Arguments: the cursor, whether to list hashes, and the page size. Returns the next cursor and the hashes.
 */
const RELEASE_KEYS = `${RELEASED}
local page, hashes = redis.call('SCAN', ARGV[1], 'COUNT', ARGV[3]), {}
for _, key in ipairs(page[2]) do
  local deadline = released(redis.call('PEXPIRETIME', key))
  if deadline then redis.call('PEXPIREAT', key, deadline) end
  if ARGV[2] == 'true' and redis.call('TYPE', key).ok == 'hash' then hashes[#hashes + 1] = key end
end
return {page[1], hashes}`;

/**
 * Arguments: the hashes, the cursor in the first hash, and the page size. Returns the number of finished
 * hashes and the cursor in the next one.
 */
const RELEASE_FIELDS = `${RELEASED}
local done, cursor, fields = 0, ARGV[1], 0
while done < #KEYS and fields < tonumber(ARGV[2]) do
  local key = KEYS[done + 1]
  local page = redis.call('HSCAN', key, cursor, 'COUNT', ARGV[2], 'NOVALUES')
  for _, field in ipairs(page[2]) do
    local deadline = released(redis.call('HPEXPIRETIME', key, 'FIELDS', 1, field)[1])
    if deadline then redis.call('HPEXPIREAT', key, deadline, 'FIELDS', 1, field) end
  end
  cursor, fields = page[1], fields + #page[2]
  if cursor == '0' then done = done + 1 end
end
return {done, cursor}`;

export function heldExpiryMs(expiryMs: number): number {
  if (expiryMs < SPAN_MS) return Math.max(1, expiryMs) + SHIFT_MS;
  // A real expiry time in the shifted range must not be mistaken for a shifted one.
  return expiryMs < SHIFT_MS ? expiryMs : Math.max(expiryMs, SHIFT_MS + SPAN_MS);
}

/** Restores the real expiry times. It is safe to repeat. Throws `CommandFailure`. */
export async function releaseExpiries(
  session: Pick<RedisSession, 'repeatable'>,
  database: number,
  held: Held,
  signal: AbortSignal,
): Promise<void> {
  if (!held.keys && !held.fields) return;
  let items = PAGE_ITEMS_MAX;
  const releasePage = async (script: string, keys: readonly string[], ...args: string[]): Promise<Reply> => {
    for (;;) {
      throwIfInterrupted(signal);
      try {
        // The scripts ignore the last argument, without which the cluster would refuse their writes.
        const words = [
          'EVAL',
          script,
          String(keys.length),
          ...keys,
          ...args,
          String(items),
          IMPORT_STATE_KEY,
        ];
        const reply = await session.repeatable(commandIn(database, words));
        items = Math.min(PAGE_ITEMS_MAX, Math.ceil(items * PAGE_GROWTH));
        return reply;
      } catch (error) {
        const isTooMuch = error instanceof CommandFailure && error.message.includes('ran out of its budget');
        if (!isTooMuch || items === 1) throw error;
        items = Math.ceil(items / PAGE_SHRINKING);
      }
    }
  };
  let cursor = '0';
  do {
    const [next, hashes] = (await releasePage(RELEASE_KEYS, [], cursor, String(held.fields))) as [
      string,
      string[],
    ];
    cursor = next;
    for (let fieldCursor = '0'; hashes.length > 0;) {
      const [done, nextField] = (await releasePage(RELEASE_FIELDS, hashes, fieldCursor)) as [number, string];
      hashes.splice(0, done);
      fieldCursor = nextField;
    }
  } while (cursor !== '0');
}
