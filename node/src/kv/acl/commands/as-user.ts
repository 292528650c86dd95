/**
 * Executes a command on behalf of a user. `Admission` has checked the command itself, and the calls of a
 * script are checked while it runs.
 */
import { decodeAsUser } from '../../wrappers/as-user-command.ts';
import { ScriptPermissions } from '../script-permissions.ts';
import type { Command, CommandOf, Context } from '../../declaration/command.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';
import type { Reply } from '../../../../lib/redis/reply.ts';
import { storeCommand, type StoreScope } from '../../scope/store-scope.ts';
import { isShardRefusal } from '../../sharding/refusals.ts';

export function asUserCommands(commandOf: CommandOf): Command[] {
  const blockingWrite: Command['blockingWrite'] = (args) => {
    const inner = decodeAsUser(args);
    return commandOf(inner.code).blockingWrite?.(inner.args);
  };
  return [
    // Whether it enlarges the data depends on the command inside: see `growsData`.
    storeCommand({
      syntax: 'kv.as username login code [arg ...]',
      summary: 'Execute a write with the permissions of a user',
      group: 'internal',
      code: INTERNAL.asUser,
      flags: ['write'],
      blockingWrite,
      run: executeAsUser,
    }),
    storeCommand({
      syntax: 'kv.as.read username login code [arg ...]',
      summary: 'Execute a read with the permissions of a user',
      group: 'internal',
      code: INTERNAL.readAsUser,
      flags: ['readonly'],
      run: executeAsUser,
    }),
  ];
}

function executeAsUser(store: StoreScope, args: readonly string[], context: Context): Reply {
  const inner = decodeAsUser(args);
  const permissions = new ScriptPermissions(store.state, inner);
  const reply = store.executor.executeWithin(inner.code, inner.args, { ...context, permissions });
  return isShardRefusal(reply) ? reply : permissions.withDenials(reply);
}
