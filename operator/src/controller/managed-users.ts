/**
 * Applies the users in the spec to the cluster. The replicas receive only password hashes, and do not write
 * to their log unless something has changed.
 */
import { createHash } from 'node:crypto';
import { secretsIn, userPasswordsIn } from '../desired/cluster-secret.ts';
import type { DesiredStateInput } from '../desired/desired-state-input.ts';
import { userBindingName, userSecretName } from '../desired/names.ts';
import { DEFAULT_USER, passwordSources } from '../desired/password-sources.ts';
import type { RecordedStatus } from '../plan/observed.ts';
import { type ManagedUser, ReplicaFailure } from '../replica-client/replica-client.ts';
import {
  USER_MESSAGE_CHARACTERS_MAX,
  type UserStatus,
  USERS_IN_STATUS_MAX,
} from '../resource/status/users.ts';

/**
 * A restored shard may have users that have left the spec since. No status lists them, or records that their
 * removal has failed, so the operator keeps sending the spec's users to such a shard.
 */
export function managesUsers(
  spec: Pick<DesiredStateInput['spec'], 'users'>,
  { users = [], shardRestore }: Pick<RecordedStatus, 'users' | 'shardRestore'>,
): boolean {
  return spec.users !== undefined || users.some(isNamedUser) || shardRestore?.result !== undefined;
}

/** Returns the status of each user. `send` returns the reason for each rejected user, keyed by user name. */
export async function applyUsers(
  { metadata, spec, userPasswords }: Pick<DesiredStateInput, 'metadata' | 'spec' | 'userPasswords'>,
  before: readonly UserStatus[],
  send: (users: readonly ManagedUser[]) => Promise<ReadonlyMap<string, string>>,
): Promise<UserStatus[]> {
  const users = (spec.users ?? []).map((user) => {
    const { password, lacking } = userPasswords.get(user.name) ?? {};
    const secretName = userSecretName(metadata.name, user);
    const hashes = userPasswordsIn(password).map((each) => `#${passwordHash(each)}`);
    const database = user.database === undefined ? [] : [`db=${user.database}`];
    // Without a password nobody can authenticate as this user.
    const rules = ['on', ...database, user.rules, 'resetpass', ...hashes].join(' ');
    const doubt =
      secretsIn(password).length > hashes.length
        ? `a line of the Secret ${secretName} begins with # and is not accepted as a password: add a space after the # of a comment, or replace the password`
        : undefined;
    const fault =
      doubt ?? (hashes.length > 0 ? undefined : (lacking ?? `the Secret ${secretName} contains no password`));
    const binding = spec.shardOf === undefined && { bindingName: userBindingName(metadata.name, user.name) };
    return { name: user.name, secretName, ...binding, rules, fault };
  });
  try {
    const refused = await send(users.map(({ name, rules }) => ({ name, rules })));
    return users.map((user) => statusOf(user, refused.get(user.name) ?? user.fault));
  } catch (error) {
    if (!(error instanceof ReplicaFailure)) throw error;
    // Users that were removed from the spec stay in the status until they are deleted, so that the operator
    // retries.
    const leaving = before.filter(({ name }) => !users.some((user) => user.name === name));
    const message = `the users could not be checked or changed: ${error.message}`;
    return [...users, ...leaving].slice(0, USERS_IN_STATUS_MAX).map((user) => statusOf(user, message));
  }
}

function statusOf(
  { name, secretName, bindingName }: Pick<UserStatus, 'name' | 'secretName' | 'bindingName'>,
  fault: string | undefined,
): UserStatus {
  const names = { name, secretName, ...(bindingName !== undefined && { bindingName }) };
  if (fault === undefined) return { ...names, ready: true };
  return { ...names, ready: false, message: fault.slice(0, USER_MESSAGE_CHARACTERS_MAX) };
}

/**
 * Applies `spec.auth.rules`, and returns the status of the user `default`. The status lists that user until
 * its permissions have been given back. If neither lists it, restrictions from `ACL SETUSER` are left alone.
 * `send` returns the reason if the rules are rejected.
 */
export async function applyDefaultRules(
  { metadata, spec }: Pick<DesiredStateInput, 'metadata' | 'spec'>,
  before: readonly UserStatus[],
  send: (rules: string) => Promise<string | undefined>,
): Promise<UserStatus[]> {
  const { rules } = spec.auth;
  if (rules === undefined && before.every(isNamedUser)) return [];
  const secretName = passwordSources({ metadata, spec }).get(DEFAULT_USER)?.secretName ?? '';
  const user = { name: DEFAULT_USER, secretName };
  try {
    const fault = await send(rules ?? '');
    return rules === undefined && fault === undefined ? [] : [statusOf(user, fault)];
  } catch (error) {
    if (!(error instanceof ReplicaFailure)) throw error;
    return [statusOf(user, `spec.auth.rules could not be checked or changed: ${error.message}`)];
  }
}

/** Whether the status belongs to `spec.users`, which cannot name the user `default`. */
export function isNamedUser({ name }: UserStatus): boolean {
  return name !== DEFAULT_USER;
}

export function passwordHash(password: string): string {
  return createHash('sha256').update(password).digest('hex');
}
