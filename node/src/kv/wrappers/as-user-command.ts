/**
 * The command of a user whose permissions must be checked, as the arguments of `kv.as` or `kv.as.read`:
 *
 *     user, proof, code, then the command's own arguments
 */
import type { QueuedCommand } from './multi-exec.ts';
import type { Login } from '../acl/users.ts';

export function encodeAsUser({ user, proof }: Login, code: number, args: readonly string[]): string[] {
  return [user, proof, String(code), ...args];
}

export function decodeAsUser(args: readonly string[]): Login & QueuedCommand {
  return { user: args[0] as string, proof: args[1] as string, code: Number(args[2]), args: args.slice(3) };
}
