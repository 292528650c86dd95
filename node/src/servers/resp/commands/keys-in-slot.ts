/**
 * `CLUSTER COUNTKEYSINSLOT` and `GETKEYSINSLOT`. An index by hash slot would slow down every write, so they
 * scan the shard, with the permissions of the user.
 */
import { ReplicaAsUser } from '../../replica-as-user.ts';
import type { Command } from '../../../kv/declaration/command.ts';
import type { Arguments } from '../../../kv/declaration/syntax.ts';
import { commandByName } from '../../../kv/execution/registry.ts';
import { NotOwned } from '../../../kv/sharding/refusals.ts';
import { inDatabase } from '../../../kv/wrappers/in-database.ts';
import { parseInteger } from '../../../../lib/redis/integer.ts';
import { keySlot, SLOT_COUNT } from '../../../../lib/redis/key-slot.ts';
import { ErrorReply, type Reply } from '../../../../lib/redis/reply.ts';
import type { Outcome } from '../../../replica/replica-api.ts';
import type { Caller } from '../client/caller.ts';
import { type CommandResult, LaterReply, memoryOf } from '../wire/client-reply.ts';
import { servesSlot } from '../cluster/port-shards.ts';

/** Each page needs a round of reads, and other clients wait while its keys are hashed. */
const PAGE_KEYS = 1_000;
/** The keys count as client memory only when the reply is complete. */
const LISTED_BYTES_MAX = 1024 * 1024;

const NOT_SHARDED = new ErrorReply(
  'ERR CLUSTER COUNTKEYSINSLOT is not supported without shards: DBSIZE returns the number of all keys',
);
const TOO_MANY_KEYS = new ErrorReply(
  `ERR the keys of this hash slot exceed the limit of ${LISTED_BYTES_MAX} bytes: use a lower count, or SCAN`,
);

export function countKeysInSlot(caller: Caller, [, slotText]: Arguments<2>): CommandResult {
  const slot = parseSlot(slotText);
  if (slot === undefined) return new ErrorReply('ERR Invalid slot');
  if (caller.server.sharding?.isSharded !== true) return NOT_SHARDED;
  let count = 0;
  return scanSlot(caller, slot, (keys, isLast) => {
    count += keys.length;
    return isLast ? count : undefined;
  });
}

export function getKeysInSlot(caller: Caller, [, slotText, countText]: Arguments<3>): CommandResult {
  const slot = parseSlot(slotText);
  const count = Number(parseInteger(countText) ?? -1);
  if (slot === undefined || count < 0) return new ErrorReply('ERR Invalid slot or number of keys');
  const found: string[] = [];
  let bytes = 0;
  return scanSlot(caller, slot, (keys, isLast) => {
    const wanted = keys.slice(0, count - found.length);
    found.push(...wanted);
    bytes += memoryOf(wanted);
    if (bytes > LISTED_BYTES_MAX) return TOO_MANY_KEYS;
    return isLast || found.length === count ? found : undefined;
  });
}

function parseSlot(text: string): number | undefined {
  const slot = parseInteger(text);
  return typeof slot === 'number' && slot >= 0 && slot < SLOT_COUNT ? slot : undefined;
}

/** Passes the keys of each page to `take`, until that returns the reply. */
function scanSlot(
  { client, server }: Caller,
  slot: number,
  take: (keys: readonly string[], isLast: boolean) => Reply | undefined,
): LaterReply {
  const { code } = commandByName('SCAN') as Command;
  const replica = new ReplicaAsUser(server.replica, client.login);
  const { sharding } = server;
  const { database } = client;
  return new LaterReply((resolve) => {
    const settle = (_token: number, outcome: Outcome): void => {
      // Only shard 0 has keys in the other databases.
      const page = outcome instanceof NotOwned ? ['0', []] : outcome;
      if (!Array.isArray(page)) return resolve(page);
      const [cursor, keys] = page as unknown as [string, string[]];
      const isForeign =
        database === 0 && sharding?.isSharded === true && !servesSlot(sharding.replication.ownership, slot);
      const isLast = cursor === '0' || isForeign || !server.clients.has(client.id);
      const reply = take(
        keys.filter((key) => keySlot(key) === slot),
        isLast,
      );
      if (reply === undefined) readPage(cursor);
      else resolve(reply);
    };
    // The replica must not be called from within its own turn.
    const readPage = (cursor: string): void => {
      const scan = inDatabase(database, 'read', code, [cursor, 'COUNT', String(PAGE_KEYS)]);
      server.loop.defer(() => replica.read(scan.code, scan.args, { settle }, 0));
    };
    readPage('0');
  });
}
