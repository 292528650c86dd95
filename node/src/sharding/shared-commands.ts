/** The commands of Redis clients that change users or settings, which are the same on all shards. */
import { CONFIGURE } from '../kv/commands/internal/settings.ts';
import { INTERNAL } from '../kv/wrappers/internal-codes.ts';

/** The full names with which clients send them. */
export const SHARED_COMMANDS: ReadonlySet<string> = new Set([
  'acl|setuser',
  'acl|deluser',
  'config|set',
  'ft.config|set',
]);

/** The codes under which they are logged, by their first argument in the log. */
export const SHARED_CODES: ReadonlyMap<string, number> = new Map([
  ['setuser', INTERNAL.setUser],
  ['deluser', INTERNAL.deleteUsers],
  ['set', CONFIGURE.code],
]);
