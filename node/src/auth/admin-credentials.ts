/**
 * The credentials of the admin port. It demands the cluster secret if there is one. Otherwise it admits those
 * who could obtain everything through the Redis port anyway: the users that may run `ACL SETUSER`, here called
 * administrators.
 */
import { DEFAULT_USER, usersOf, type Users } from '../kv/acl/users.ts';
import { admitsAnonymous, authenticate, passwordHash } from './passwords.ts';
import { matchingSecret, Secret } from './secret.ts';
import type { SecretFile } from './secret-file.ts';
import { givenSecret } from './secret-lines.ts';

export interface AdminCredentialFiles {
  readonly secrets: SecretFile | undefined;
  /** While the secret is being introduced, the port also admits what it would admit without one. */
  readonly isSecretOptional?: boolean | undefined;
  /** The passwords of the user `default`. */
  readonly passwords?: SecretFile | undefined;
}

/** What follows from one state of the users and of the password file. */
interface Administrators {
  readonly users: Users;
  readonly filed: readonly Secret[] | undefined;
  readonly names: readonly string[];
  readonly isOpen: boolean;
  readonly hashes: readonly Secret[];
  /** Replicas know only the hashes of passwords, so they show each other tokens derived from those. */
  readonly tokens: readonly Secret[];
}

const SET_USER = { name: 'acl', args: ['SETUSER', DEFAULT_USER] };
const TOKEN_PURPOSE = Buffer.from('paxoskv admin port');
/** Each token that a peer rejects costs a request, and the first one nearly always fits. */
const TRIED_TOKENS_MAX = 3;

export class AdminCredentials {
  readonly #replica: Parameters<typeof usersOf>[0];
  readonly #files: AdminCredentialFiles;
  #latest: Administrators | undefined;
  /** The tokens from before the last change of passwords, which another shard may not have made yet. */
  #earlierTokens: readonly Secret[] = [];

  constructor(replica: Parameters<typeof usersOf>[0], files: AdminCredentialFiles) {
    this.#replica = replica;
    this.#files = files;
    // A password may be replaced before anyone has asked for its token.
    if (this.requiredSecrets === undefined)
      replica.definitions.onChange('user', () => this.#administrators());
  }

  /** Undefined unless the cluster secret is the only way in. */
  get requiredSecrets(): SecretFile | undefined {
    return this.#files.isSecretOptional === true ? undefined : this.#files.secrets;
  }

  /** What this replica shows to the admin ports of others, in the order in which it tries them. */
  get current(): readonly Secret[] {
    const secrets = this.#files.secrets?.current ?? [];
    if (this.requiredSecrets !== undefined) return secrets;
    return [...secrets, ...this.#administrators().tokens.slice(0, TRIED_TOKENS_MAX), ...this.#earlierTokens];
  }

  /** Without a `user`, the password may be that of any administrator. */
  accepts(user: string | undefined, given: string | undefined): boolean {
    const { secrets, passwords } = this.#files;
    if (user === undefined && given !== undefined && secrets?.match(given) !== undefined) return true;
    if (this.requiredSecrets !== undefined) return false;
    const { users, names, isOpen, hashes, tokens } = this.#administrators();
    if (isOpen || given === undefined) return isOpen;
    if (user !== undefined)
      return authenticate(users, passwords, user, given) !== undefined && names.includes(user);
    const hash = passwordHash(givenSecret(given));
    return (matchingSecret(hashes, hash) ?? matchingSecret(tokens, given)) !== undefined;
  }

  #administrators(): Administrators {
    const { passwords } = this.#files;
    const [users, latest] = [usersOf(this.#replica), this.#latest];
    if (latest?.users === users && latest.filed === passwords?.current) return latest;
    const next = administratorsOf(users, passwords);
    const dropped = latest?.tokens.filter((old) => matchingSecret(next.tokens, old.reveal()) === undefined);
    if (dropped !== undefined && dropped.length > 0) this.#earlierTokens = dropped.slice(0, TRIED_TOKENS_MAX);
    this.#latest = next;
    return next;
  }
}

function administratorsOf(users: Users, passwords: SecretFile | undefined): Administrators {
  const names = users.names.filter((name) => {
    const user = users.get(name);
    return user?.record.enabled === true && user.denialOf(SET_USER) === undefined;
  });
  const filed = passwords?.current;
  const hashesOf = (name: string): string[] => [
    ...(name === DEFAULT_USER ? (filed ?? []).map((password) => passwordHash(password.reveal())) : []),
    ...(users.get(name)?.record.hashes ?? []),
  ];
  const hashes = names.flatMap(hashesOf).map((hash) => new Secret(hash));
  const isOpen = admitsAnonymous(users, passwords) && names.includes(DEFAULT_USER);
  // Shards must reach each other even if no administrator has a password. No single user knows this key,
  // unless it is the only one with a password.
  const everyone = (): string => JSON.stringify(users.names.map((name) => [name, hashesOf(name)]));
  const keys = hashes.length > 0 ? hashes : [new Secret(everyone())];
  const tokens = keys.map((key) => new Secret(key.authenticate(TOKEN_PURPOSE).toString('hex')));
  return { users, filed, names, isOpen, hashes, tokens };
}
