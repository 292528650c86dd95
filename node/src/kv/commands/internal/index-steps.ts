import { OK } from '../../../../lib/redis/reply.ts';
import type { Command } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { purgeDeletedRows } from '../../search/storage/deleted-rows.ts';
import { continueBuilding } from '../../search/storage/index-build.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';

export const BUILD_INDEX: Command = command({
  syntax: 'kv.buildindex',
  summary: 'Add some existing keys to an unfinished search index',
  group: 'internal',
  code: INTERNAL.buildIndex,
  flags: ['write', 'denyoom'],
  run(keyspace, _args, { random }) {
    continueBuilding(keyspace, random);
    return OK;
  },
});

export const PURGE_INDEX: Command = command({
  syntax: 'kv.purgeindex',
  summary: 'Remove some entries of deleted documents from a search index',
  group: 'internal',
  code: INTERNAL.purgeIndex,
  flags: ['write'],
  run(keyspace, _args, { random }) {
    purgeDeletedRows(keyspace, random);
    return OK;
  },
});
