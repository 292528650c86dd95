/** A command of a user whose permissions must be checked. The store has judged its arguments; scripts are judged as they run. */
import { decodeAsUser } from '../../acl/as-user-command.ts';
import type { CommandOf } from '../../acl/logged-requests.ts';
import { ScriptPermissions } from '../../acl/script-permissions.ts';
import { command } from '../../declaration/command.ts';
import type { Command, Context } from '../../declaration/command.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';
import type { Reply } from '../../../redis/reply.ts';
import type { Store } from '../../store.ts';

export function asUserCommands(commandOf: CommandOf): Command[] {
  const waiting: Command['waiting'] = (args) => {
    const inner = decodeAsUser(args);
    return commandOf(inner.code).waiting?.(inner.args);
  };
  return [
    // Whether it grows depends on what is in it: see `growsData`.
    { ...command(INTERNAL.asUser, 'kv.as', -4, 'write', '', executeAsUser), waiting },
    command(INTERNAL.readAsUser, 'kv.as.read', -4, 'readonly', '', executeAsUser),
  ];
}

function executeAsUser(store: Store, args: readonly string[], context: Context): Reply {
  const inner = decodeAsUser(args);
  const permissions = new ScriptPermissions(store, inner);
  return permissions.withDenials(store.executeWithin(inner.code, inner.args, { ...context, permissions }));
}
