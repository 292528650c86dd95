/** The last step of importing a collection, which renames its temporary key. */
import { ErrorReply } from '../../lib/redis/reply.ts';
import { digitsOf } from '../records/collection-line.ts';
import { commandIn, type DatabaseCommand } from '../redis/database-commands.ts';
import { checkNotLost, checkReply, type Publisher } from './collection-importer.ts';
import { countExisting, type Existing, type ImportCounts } from './conflicts.ts';
import type { ImportSessions } from './import-sessions.ts';

export function renameDrafts(sessions: ImportSessions, existing: Existing, counts: ImportCounts): Publisher {
  return async (drafts) => {
    const commands = drafts.flatMap(
      ({ key, imported: { database, key: target, expiresAtMs } }): DatabaseCommand[] =>
        [
          expiresAtMs === undefined ? ['PERSIST', key] : ['PEXPIREAT', key, digitsOf(expiresAtMs)],
          ['EXISTS', target],
          [existing === 'replace' ? 'RENAME' : 'RENAMENX', key, target],
          ['DEL', key],
        ].map((words) => commandIn(database, words)),
    );
    const replies = await sessions.executeAll(commands);
    for (const [index, draft] of drafts.entries()) {
      const { imported } = draft;
      const [dated, existed, renamed] = replies.slice(4 * index, 4 * index + 3);
      checkReply(imported, dated);
      checkNotLost(draft, dated);
      // The key has expired, or all of its fields have.
      if (renamed instanceof ErrorReply && renamed.message === 'ERR no such key') counts.expired += 1;
      else {
        checkReply(imported, renamed);
        if (existed === 0) counts.created += 1;
        else countExisting(counts, existing, imported);
      }
    }
  };
}
