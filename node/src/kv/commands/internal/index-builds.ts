import { OK } from '../../../../lib/redis/reply.ts';
import type { Command } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { continueBuilding } from '../../search/storage/index-lifecycle.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';

export const BUILD_INDEX: Command = command({
  syntax: 'kv.buildindex',
  summary: 'Add some existing keys to an unfinished search index',
  group: 'internal',
  code: INTERNAL.buildIndex,
  since: 6,
  flags: ['write', 'denyoom'],
  run(keyspace, _args, { random }) {
    continueBuilding(keyspace, random);
    return OK;
  },
});
