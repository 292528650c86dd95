/** Passwords of users. They become hashes here, before anything enters the log. */
import { createHash, timingSafeEqual } from 'node:crypto';
import { DEFAULT_USER, PROOF, PROOF_DIGITS, type Users } from '../kv/acl/users.ts';
import type { Login } from '../kv/wrappers/as-user-command.ts';
import type { Secret } from './secret.ts';
import type { SecretFile } from './secret-file.ts';

export interface ClientLogin extends Login {
  /** The password, if it is one of the file. */
  readonly secret?: Secret;
}

/** One character per byte. */
export function passwordHash(password: string): string {
  return createHash('sha256').update(password, 'latin1').digest('hex');
}

/** `>password` becomes `#hash`, and `<password` becomes `!hash`. */
export function hashedRule(rule: string): string {
  if (rule.startsWith('>')) return `#${passwordHash(rule.slice(1))}`;
  return rule.startsWith('<') ? `!${passwordHash(rule.slice(1))}` : rule;
}

/**
 * Undefined unless the user may log in with this password, or with none. The passwords of the file are those
 * of `default`, who then needs one whatever its rules say.
 */
export function authenticate(
  users: Users,
  file: SecretFile | undefined,
  user: string,
  given: string | undefined,
): ClientLogin | undefined {
  // Compared for every name, so that the time does not show which users exist.
  const secret = given === undefined ? undefined : file?.match(given);
  const record = users.get(user)?.record;
  const usesFile = user === DEFAULT_USER && file !== undefined;
  const isEnabled = record?.enabled === true;
  if (isEnabled && usesFile && secret !== undefined) return { user, proof: PROOF.file, secret };
  if (isEnabled && !usesFile && record.nopass) return { user, proof: PROOF.none };
  if (given === undefined) return undefined;
  const hash = passwordHash(given);
  const isRight =
    isEnabled && record.hashes.some((known) => timingSafeEqual(Buffer.from(known), Buffer.from(hash)));
  return isRight ? { user, proof: hash.slice(0, PROOF_DIGITS) } : undefined;
}
