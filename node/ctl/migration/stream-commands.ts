/** Translates the writes to streams that a Redis server sends to its replicas. */
import { digestOf } from '../../src/kv/commands/stream/idempotence.ts';
import { isDeletionPolicy } from '../../src/kv/commands/stream/references.ts';
import type { LongMessages } from '../records/long-messages.ts';
import type { RedisCommand } from '../redis/redis-connection.ts';

/** The options of `XADD` and `XTRIM` that are not passed on, with their number of words. */
const DROPPED_OPTIONS: Readonly<Record<string, number>> = { LIMIT: 2, KEEPREF: 1, IDMP: 3, IDMPAUTO: 2 };

/**
 * Two refusals of `XIDMPRECORD` must not stop a copy. `XADD` may have trimmed its own entry. And the source may
 * have forgotten a message earlier than the cluster, because it does not replicate its clock or its defaults.
 */
const RECORD_IF_POSSIBLE = `local reply = redis.pcall('XIDMPRECORD', KEYS[1], ARGV[1], ARGV[2], ARGV[3])
if reply.err and (reply.err:find('No such message') or reply.err:find('IID already exists')) then return 0 end
return reply`;

/** Takes `XADD` or `XTRIM`. Returns undefined if the source has not sent the id of a new entry. */
export function addOrTrimCommands(
  words: RedisCommand,
  longMessages: LongMessages,
): RedisCommand[] | undefined {
  const kept = [...words];
  let idempotence: string[] | undefined;
  let at = 2;
  while (at < kept.length) {
    const option = (kept[at] as string).toUpperCase();
    const dropped = DROPPED_OPTIONS[option];
    if (option === 'IDMP' || option === 'IDMPAUTO') idempotence = kept.splice(at, dropped).slice(1);
    else if (dropped !== undefined) kept.splice(at, dropped);
    else if (option === 'MAXLEN' || option === 'MINID') at += /^[=~]$/.test(kept[at + 1] ?? '') ? 3 : 2;
    else if (option === 'NOMKSTREAM' || isDeletionPolicy(option)) at += 1;
    else break;
  }
  const [name, key = ''] = kept;
  const id = kept[at] ?? '';
  // An entry that was added arrives with its id. Redis also sends a duplicate that it ignored, as the client
  // wrote it.
  if (name === 'XADD' && id.endsWith('*')) return idempotence === undefined ? undefined : [];
  if (idempotence === undefined) return [kept];
  // `IDMP` accepts no explicit id, so the message is recorded separately.
  const [producer = '', message = digestOf(kept.slice(at + 1))] = idempotence;
  return [kept, ...recordCommands(['XIDMPRECORD', key, producer, message, id], longMessages)];
}

/** Takes `XIDMPRECORD`. */
export function recordCommands(
  [, key = '', ...args]: RedisCommand,
  longMessages: LongMessages,
): RedisCommand[] {
  return longMessages.leavesOut(['XIDMPRECORD', ...args])
    ? []
    : [['EVAL', RECORD_IF_POSSIBLE, '1', key, ...args]];
}
