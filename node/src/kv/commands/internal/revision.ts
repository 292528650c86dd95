/** `PXKV.REVISION`, with which a gateway confirms that the parts of a divided read have seen one state. */
import type { Reply } from '../../../../lib/redis/reply.ts';
import { parseInteger } from '../../../../lib/redis/integer.ts';
import type { Command } from '../../declaration/command.ts';
import { keysFrom } from '../../declaration/key-specs.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { NOT_AN_INTEGER } from '../../error-replies.ts';
import { storeCommand, type StoreScope } from '../../scope/store-scope.ts';
import type { AbsentKey } from '../../state/recent-deletions.ts';

/** Comparing this many deletions with the absent keys counts as one unit of work. */
const DELETIONS_PER_WORK = 64;

export const REVISION: Command = storeCommand({
  syntax: 'PXKV.REVISION revision key ...',
  summary:
    'Return the current revision, how many of the keys exist, and 1 if one was written after the given revision',
  difference: 'Not in Redis',
  group: 'generic',
  code: 491,
  flags: ['readonly', 'noscript', 'fast'],
  keys: [keysFrom(2, 'RO')],
  run: revision,
});

/** A key that has been deleted or has expired since shows only in the count, unless it was also created since. */
function revision({ state, databases, work }: StoreScope, [text, ...keys]: Arguments<2>): Reply {
  const parsed = parseInteger(text);
  if (parsed === undefined) return NOT_AN_INTEGER;
  const known = Number(parsed);
  const { keyspace, storage } = databases.selected;
  keyspace.chargeWork(keys.length / 4);
  const absent: AbsentKey[] = [];
  let isWritten = false;
  for (const key of keys) {
    const record = keyspace.find(key);
    if (record === undefined) absent.push({ hash: storage.wideHashOf(key), revision: known });
    isWritten ||=
      record === undefined ? storage.mayHaveExistedSince(key, known) : keyspace.revisionOf(record) > known;
  }
  const visit = (deletions: number): void => work.charge(deletions / DELETIONS_PER_WORK);
  isWritten ||= absent.length > 0 && state.recentDeletions.existenceOf(absent, visit) !== 'absent';
  return [state.revision, keys.length - absent.length, Number(isWritten)];
}
