/** The ACL users of a cluster at one position in its log. */
import type { ReadonlyDefinitions } from '../state/definitions.ts';
import { type Denial, NOT_AUTHENTICATED } from './denial.ts';
import { newUser, type UserRecord, withRules } from './rules.ts';
import { type RankedDenial, type Request, Selector, type Spend } from './selector.ts';
import type { Login } from '../wrappers/as-user-command.ts';

export const DEFAULT_USER = 'default';

/** The number of users is limited because `ACL LIST` returns them all in one turn. */
export const USERS_MAX = 1000;

/** This many digits distinguish the passwords of one user. Servers compare whole hashes. */
export const PROOF_DIGITS = 12;

export const PROOF = {
  /** The user needed no password. */
  none: '-',
  /** A password from the replica's password file, which the replica watches itself. */
  file: 'file',
} as const;

/** A client that has not authenticated. */
export const ANONYMOUS: Login = { user: DEFAULT_USER, proof: PROOF.none };

export class User {
  readonly record: Readonly<UserRecord>;
  readonly mayDoAll: boolean;
  readonly #selectors: readonly Selector[];

  constructor(record: UserRecord) {
    this.record = record;
    this.#selectors = [record.root, ...record.selectors].map((selector) => new Selector(selector));
    this.mayDoAll = this.#selectors.some(({ allowsAll }) => allowsAll);
  }

  /**
   * The proof for a client that would otherwise lock itself out by changing its own user. It is valid until
   * the passwords or the enabled flag change again.
   */
  get proofOfAuthor(): string {
    const { enabled, hashes } = this.record;
    return `=${enabled}${hashes.map((hash) => hash.slice(0, PROOF_DIGITS)).join('')}`;
  }

  accepts(proof: string): boolean {
    const { enabled, nopass, hashes } = this.record;
    if (proof.startsWith('=')) return proof === this.proofOfAuthor;
    return enabled && (nopass || proof === PROOF.file || hashes.some((hash) => hash.startsWith(proof)));
  }

  denialOf(request: Request, spend?: Spend): Denial | undefined {
    if (this.mayDoAll) return undefined;
    let furthest: RankedDenial | undefined;
    for (const selector of this.#selectors) {
      const denial = selector.denialOf(request, spend);
      if (denial === undefined) return undefined;
      if (furthest === undefined || denial.passed > furthest.passed) furthest = denial;
    }
    return furthest;
  }

  /**
   * Whether pushes may name the keys of a database. A selector with neither a key pattern nor a rule about
   * databases gives access to none, so it does not lift the restriction of another.
   */
  maySeeKeysOf(database: number): boolean {
    const selectors = [this.record.root, ...this.record.selectors];
    return (
      selectors.every(({ databases }) => databases === undefined) ||
      selectors.some(({ databases, keys }) => databases?.includes(database) ?? keys.length > 0)
    );
  }

  mayHear(channel: string, isPattern: boolean): boolean {
    return this.#selectors.some((selector) => selector.allowsChannel(channel, isPattern));
  }
}

const INITIAL_DEFAULT = JSON.stringify(withRules(newUser(), ['on', 'nopass', '~*', '&*', '+@all']));

export class Users {
  /**
   * Whether `default` is unrestricted, as in a new cluster. If so, its requests need no check or logged
   * login.
   */
  readonly isDefaultOpen: boolean;
  readonly #texts: ReadonlyMap<string, string>;
  /** Users are parsed on demand, so that the cost of a change does not grow with the number of users. */
  readonly #parsed = new Map<string, User>();

  constructor(texts: ReadonlyMap<string, string>) {
    this.#texts = texts;
    this.isDefaultOpen = this.of(ANONYMOUS)?.mayDoAll === true;
  }

  get names(): string[] {
    return [...new Set([DEFAULT_USER, ...this.#texts.keys()])].toSorted();
  }

  get(name: string): User | undefined {
    const known = this.#parsed.get(name);
    if (known !== undefined) return known;
    const text = this.#texts.get(name) ?? (name === DEFAULT_USER ? INITIAL_DEFAULT : undefined);
    if (text === undefined) return undefined;
    const user = new User(JSON.parse(text) as UserRecord);
    this.#parsed.set(name, user);
    return user;
  }

  /** Returns the user of a login, or undefined if the login is no longer valid. */
  of(login: Login): User | undefined {
    const user = this.get(login.user);
    return user?.accepts(login.proof) === true ? user : undefined;
  }

  needsChecks({ user }: Login): boolean {
    return user !== DEFAULT_USER || !this.isDefaultOpen;
  }

  /** Returns the denial of the first request that is not allowed. */
  denialOf(login: Login, requests: Iterable<Request>, spend?: Spend): Denial | undefined {
    const user = this.of(login);
    if (user === undefined) return NOT_AUTHENTICATED;
    for (const request of requests) {
      const denial = user.denialOf(request, spend);
      if (denial !== undefined) return denial;
    }
    return undefined;
  }
}

const deriveUsers = (texts: ReadonlyMap<string, string>): Users => new Users(texts);

/** Returns the current users. The result is cached, and becomes stale when a user changes. */
export function usersOf({ definitions }: { readonly definitions: ReadonlyDefinitions }): Users {
  return definitions.derived('user', deriveUsers);
}
