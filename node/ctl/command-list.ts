/** All commands of paxosctl, in the order of the help. */
import { FOLLOW } from './commands/follow.ts';
import { PROMOTE } from './commands/promote.ts';
import { SWITCHOVER } from './commands/switchover.ts';
import type { Command } from './cli/command.ts';
import { ARCHIVE, ARCHIVE_LIST } from './commands/archive.ts';
import { ARCHIVE_EVENTS } from './commands/archive-events.ts';
import { BACKUP } from './commands/backup.ts';
import { BOOTSTRAP } from './commands/bootstrap.ts';
import { COMPLETION } from './commands/completion.ts';
import { CONFIG_GET, CONFIG_SET, CONFIG_UNSET } from './commands/config.ts';
import { EXPORT } from './commands/export.ts';
import { HEAL } from './commands/heal.ts';
import { IMPORT } from './commands/import.ts';
import { DEL, GET, PUT } from './commands/keys.ts';
import { DIFF } from './commands/diff.ts';
import { LIST } from './commands/list.ts';
import { LOAD } from './commands/load.ts';
import { LOG } from './commands/log.ts';
import { LOG_LEVEL } from './commands/log-level.ts';
import { MEMBER_ADD, MEMBER_PROMOTE, MEMBER_REMOVE, TRANSFER } from './commands/member.ts';
import { MEMBER_TRUST } from './commands/member-trust.ts';
import { PREPARE } from './commands/prepare.ts';
import { RECOVER } from './commands/recover.ts';
import { RESTORE } from './commands/restore.ts';
import { RESTORE_KEYS } from './commands/restore-keys.ts';
import { RESUME_WRITES } from './commands/resume-writes.ts';
import { SEED } from './commands/seed.ts';
import { SHARDS_JOIN } from './commands/shards-join.ts';
import { SHARDS_ABORT } from './commands/shards-abort.ts';
import { SHARDS_SPLIT } from './commands/shards-split.ts';
import { SHARDS_CHECK, SHARDS_DISABLE, SHARDS_ENABLE, SHARDS_STATUS } from './commands/shards.ts';
import { SNAPSHOT } from './commands/snapshot.ts';
import { STATUS } from './commands/status.ts';
import { UPGRADE_FINISH } from './commands/upgrade.ts';
import { VERIFY } from './commands/verify.ts';
import { WATCH } from './commands/watch.ts';

export const COMMANDS: readonly Command[] = [
  STATUS,
  GET,
  PUT,
  DEL,
  LIST,
  EXPORT,
  IMPORT,
  WATCH,
  LOAD,
  MEMBER_ADD,
  MEMBER_PROMOTE,
  MEMBER_REMOVE,
  MEMBER_TRUST,
  HEAL,
  TRANSFER,
  BOOTSTRAP,
  UPGRADE_FINISH,
  CONFIG_GET,
  CONFIG_SET,
  CONFIG_UNSET,
  LOG_LEVEL,
  SNAPSHOT,
  BACKUP,
  ARCHIVE,
  ARCHIVE_LIST,
  ARCHIVE_EVENTS,
  RESTORE,
  RESTORE_KEYS,
  RECOVER,
  SEED,
  PREPARE,
  FOLLOW,
  SWITCHOVER,
  PROMOTE,
  RESUME_WRITES,
  SHARDS_STATUS,
  SHARDS_CHECK,
  SHARDS_ENABLE,
  SHARDS_DISABLE,
  SHARDS_SPLIT,
  SHARDS_ABORT,
  SHARDS_JOIN,
  VERIFY,
  DIFF,
  LOG,
  COMPLETION,
];
