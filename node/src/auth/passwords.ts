/** The passwords of ACL users. They are hashed here, before anything enters the log. */
import { createHash, timingSafeEqual } from 'node:crypto';
import { ANONYMOUS, DEFAULT_USER, PROOF, PROOF_DIGITS, type Users } from '../kv/acl/users.ts';
import type { Login } from '../kv/wrappers/as-user-command.ts';
import type { Secret } from './secret.ts';
import type { SecretFile } from './secret-file.ts';

export interface ClientLogin extends Login {
  /** The password, if it comes from the password file. */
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

/** Whether a client without any password is logged in, as the user `default`. */
export function admitsAnonymous(users: Users, file: SecretFile | undefined): boolean {
  return file === undefined && users.of(ANONYMOUS) !== undefined;
}

/** Whether the user may log in with the password that has this hash. */
export function acceptsHash(users: Users, file: SecretFile | undefined, user: string, hash: string): boolean {
  const record = users.get(user)?.record;
  if (record?.enabled !== true) return false;
  if (user !== DEFAULT_USER || file === undefined) return record.nopass || record.hashes.includes(hash);
  return [...file.current.map((secret) => passwordHash(secret.reveal())), ...record.hashes].includes(hash);
}

/**
 * Returns undefined unless the user may log in with this password (or without one). The passwords in the file
 * belong to the `default` user, which then requires a password regardless of its rules.
 */
export function authenticate(
  users: Users,
  file: SecretFile | undefined,
  user: string,
  given: string | undefined,
): ClientLogin | undefined {
  // The comparison runs for every user name, so that timing does not reveal which users exist.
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
