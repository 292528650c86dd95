/**
 * The command of a user whose permissions must be checked, as the arguments of `kv.as` or `kv.as.read`:
 *
 *     user, proof, code, then the command's own arguments
 */
import type { QueuedCommand } from './multi-exec.ts';
import { leadingNumber, withLeading, withoutLeading } from './wrapped-arguments.ts';

/** Identifies a client. It accompanies each write, and is valid only while the user accepts the proof. */
export interface Login {
  readonly user: string;
  /** A prefix of the password's hash, one of `PROOF`, or the result of `proofOfAuthor` (`acl/users.ts`). */
  readonly proof: string;
}

export function encodeAsUser({ user, proof }: Login, code: number, args: readonly string[]): string[] {
  return withLeading([user, proof, `${code}`], args);
}

export function decodeAsUser(args: readonly string[]): Login & QueuedCommand {
  return {
    user: args[0] as string,
    proof: args[1] as string,
    code: leadingNumber(args[2]),
    args: withoutLeading(3, args),
  };
}
