/** Finds the passwords for the bindings of one cluster, and those that its replicas must accept. */
import { secretsIn, userPasswordsIn } from '../desired/cluster-secret.ts';
import type {
  Binding,
  DesiredStateInput,
  UserPassword,
  ValidPasswords,
} from '../desired/desired-state-input.ts';
import { serviceBindingName, userBindingName, validPasswordsName } from '../desired/names.ts';
import { DEFAULT_USER, PASSWORD_KEY, usersWithPreviousPassword } from '../desired/password-sources.ts';
import { CHANGES_AT } from '../desired/service-binding.ts';
import { storedPasswords } from '../desired/valid-passwords.ts';
import { SECRET } from '../kube/builtin-kinds.ts';
import type { PaxosCluster } from '../resource/paxos-cluster.ts';
import { boundPassword, withoutSecret, withPreviousPassword } from './bound-password.ts';
import type { CachedObjects } from './cluster-objects.ts';
import { dataOf } from './secret-data.ts';

/** Resolves with whether all replicas accept the password, or with undefined if they cannot tell. */
export type PasswordCheck = (user: string, password: string) => Promise<boolean | undefined>;

export type Bindings = Required<
  Pick<DesiredStateInput, 'binding' | 'userBindings' | 'validPasswords' | 'userPasswords'>
>;

/** The contents of the Secrets in which the passwords are set. */
export interface GivenPasswords {
  readonly ofDefault: UserPassword;
  readonly ofUsers: ReadonlyMap<string, UserPassword>;
  /** False while clients could not verify the replicas. The bindings then stay as they are. */
  readonly mayBind: boolean;
}

export class LiveBindings {
  readonly #cached: CachedObjects;
  readonly #cluster: PaxosCluster;
  readonly #check: PasswordCheck;
  readonly #nowMs: number;

  constructor(cached: CachedObjects, cluster: PaxosCluster, check: PasswordCheck, nowMs: number) {
    this.#cached = cached;
    this.#cluster = cluster;
    this.#check = check;
    this.#nowMs = nowMs;
  }

  async observe({ ofDefault, ofUsers, mayBind }: GivenPasswords): Promise<Bindings> {
    const given = new Map([[DEFAULT_USER, ofDefault], ...ofUsers]);
    const validPasswords = this.#validPasswords(given);
    const passwordsOf = (user: string): readonly string[] =>
      validPasswords.get(user)?.passwords ?? givenPasswordsOf(user, given);
    const userPasswords = new Map(ofUsers);
    for (const [user, { passwords }] of validPasswords)
      if (user !== DEFAULT_USER) userPasswords.set(user, { password: passwords.join('\n') });
    // Applications use the users of the whole cluster.
    const users = mayBind && this.#cluster.spec.shardOf === undefined ? [...ofUsers.keys()] : [];
    const [binding, ...bindings] = await Promise.all([
      mayBind && ofDefault.lacking === undefined
        ? this.#defaultBinding(passwordsOf(DEFAULT_USER))
        : undefined,
      ...users.map(async (user) => await this.#userBinding(user, passwordsOf(user))),
    ]);
    const userBindings = new Map(
      users.flatMap((user, index) => (bindings[index] ? [[user, bindings[index]] as const] : [])),
    );
    return { binding, userBindings, validPasswords, userPasswords };
  }

  #validPasswords(given: ReadonlyMap<string, UserPassword>): Map<string, ValidPasswords> {
    const { metadata, spec } = this.#cluster;
    const name = validPasswordsName(metadata.name);
    const data = dataOf(this.#cached.find(SECRET, { namespace: metadata.namespace, name }));
    const seconds = spec.auth.previousPasswordSeconds ?? 0;
    const valid = new Map<string, ValidPasswords>();
    for (const user of usersWithPreviousPassword(this.#cluster)) {
      const lines = givenPasswordsOf(user, given);
      const history = { stored: storedPasswords(data, user), bound: this.#bound(user)?.password };
      const entry =
        lines.length === 0
          ? withoutSecret(history.stored, user === DEFAULT_USER, seconds, this.#nowMs)
          : withPreviousPassword(lines, history, seconds, this.#nowMs);
      if (entry.passwords.length > 0) valid.set(user, entry);
    }
    return valid;
  }

  /** New replicas start with the current password, so the first binding needs no check. */
  async #defaultBinding(passwords: readonly string[]): Promise<Binding> {
    const [current] = passwords;
    const bound = this.#bound(DEFAULT_USER);
    const changes = current !== undefined && bound?.password !== undefined && bound.password !== current;
    return boundPassword(
      passwords,
      bound,
      changes ? await this.#check(DEFAULT_USER, current) : undefined,
      this.#nowMs,
    );
  }

  /** The first binding of a user waits until the replicas know the user. */
  async #userBinding(user: string, passwords: readonly string[]): Promise<Binding | undefined> {
    const [current] = passwords;
    const bound = this.#bound(user);
    if (current === undefined || current === bound?.password) return bound && { password: bound.password };
    const isAccepted = await this.#check(user, current);
    const isKnown =
      isAccepted ?? this.#cluster.status.users?.some(({ name, ready }) => name === user && ready);
    return bound === undefined && isKnown !== true
      ? undefined
      : boundPassword(passwords, bound, isAccepted, this.#nowMs);
  }

  #bound(user: string): Binding | undefined {
    const { name: cluster, namespace } = this.#cluster.metadata;
    const name = user === DEFAULT_USER ? serviceBindingName(cluster) : userBindingName(cluster, user);
    const secret = this.#cached.find(SECRET, { namespace, name });
    const changesAt = secret?.metadata.annotations?.[CHANGES_AT];
    return (
      secret && { password: dataOf(secret)?.[PASSWORD_KEY], ...(changesAt !== undefined && { changesAt }) }
    );
  }
}

function givenPasswordsOf(user: string, given: ReadonlyMap<string, UserPassword>): string[] {
  const text = given.get(user)?.password;
  return user === DEFAULT_USER ? secretsIn(text) : userPasswordsIn(text);
}
