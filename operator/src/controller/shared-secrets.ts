/**
 * The secret that a cluster's replicas share, the password of clients and the certificate authority. The
 * operator generates the first two if they are missing. It creates these Secrets instead of applying them, so
 * that it never overwrites a value of a user or of another operator process.
 */
import { randomBytes } from 'node:crypto';
import { TOKEN_KEY, tokenSecret } from '../desired/archive/archiver.ts';
import { archiveSecrets } from '../desired/archive/location.ts';
import { authSecret, PASSWORD_KEY } from '../desired/auth-secret.ts';
import { CLUSTER_SECRET_KEY, clusterSecret } from '../desired/cluster-secret.ts';
import {
  archiverName,
  clusterSecretName,
  ownAuthSecretName,
  ownUserSecretName,
  serviceBindingName,
  tlsSecretName,
} from '../desired/names.ts';
import { CLUSTER_LABEL } from '../desired/labels.ts';
import type { OwnedObject } from '../desired/owned-object.ts';
import { userSecret } from '../desired/user-secrets.ts';
import type { DesiredStateInput, UserPassword } from '../desired/desired-state-input.ts';
import { SECRET } from '../kube/builtin-kinds.ts';
import { AlreadyExists, isRefusal } from '../kube/errors.ts';
import type { KubeApi } from '../kube/kube-api.ts';
import type { PaxosCluster } from '../resource/paxos-cluster.ts';
import type { ArchiveLocation } from '../resource/spec/archive-location.ts';
import { boundPassword } from './bound-password.ts';
import type { CachedObjects, LooseObject } from './cluster-objects.ts';

const SECRET_BYTES = 32;
/** How long the operator remembers Secrets that a spec names. It does not watch them. */
const NAMED_AGE_MS = 60_000;
const MISSING_AGE_MS = 5_000;

export interface ClusterCredentials {
  /** The content of the file that the replicas read. */
  readonly clusterSecret: string;
  readonly password: string;
  readonly binding: DesiredStateInput['binding'];
  readonly userPasswords: DesiredStateInput['userPasswords'];
  /** The authority of the replicas' certificates, in PEM; undefined without TLS. */
  readonly authority: string | undefined;
  /** A message for each missing or incomplete Secret. */
  readonly missing: readonly string[];
}

/** A value that the operator generates. */
interface GeneratedValue {
  readonly secretName: string;
  readonly key: string;
  readonly generate: () => string;
  /** The Secret with this value; undefined if the spec needs none. */
  readonly build: (value: string) => OwnedObject | undefined;
}

interface Named {
  readonly data: Readonly<Record<string, string>> | undefined;
  readonly readMs: number;
}

export class SharedSecrets {
  readonly #api: KubeApi;
  readonly #cached: CachedObjects;
  /** By namespace and name. */
  readonly #named = new Map<string, Named>();

  constructor(api: KubeApi, cached: CachedObjects) {
    this.#api = api;
    this.#cached = cached;
  }

  async credentialsOf(
    cluster: PaxosCluster,
    input: Omit<DesiredStateInput, 'clusterSecret' | 'password'>,
  ): Promise<ClusterCredentials> {
    const { namespace, name } = cluster.metadata;
    const { auth, tls } = cluster.spec;
    const missing: string[] = [];
    const generatedValue = async (own: GeneratedValue): Promise<string> => {
      const { value, lacking } = await this.#generatedValue(cluster, own);
      if (lacking !== undefined) missing.push(lacking);
      return value;
    };
    const shared = await generatedValue({
      secretName: clusterSecretName(name),
      key: CLUSTER_SECRET_KEY,
      generate: randomSecret,
      build: (value) => clusterSecret({ ...input, clusterSecret: value, password: '' }),
    });
    const password =
      auth.enabled && auth.secretName === undefined
        ? await generatedValue({
            secretName: ownAuthSecretName(name),
            key: PASSWORD_KEY,
            generate: randomPassword,
            build: (value) => authSecret({ ...input, clusterSecret: shared, password: value }),
          })
        : '';
    const require = async (
      secretName: string,
      keys: readonly string[],
    ): Promise<Readonly<Record<string, string>>> => {
      const data = await this.#namedData(namespace, secretName);
      const lacking = keys.filter((key) => data?.[key] === undefined);
      if (data === undefined) missing.push(`the Secret ${secretName} does not exist`);
      else if (lacking.length > 0)
        missing.push(`the Secret ${secretName} lacks the key ${lacking.join(' and ')}`);
      return data ?? {};
    };
    const named = auth.secretName === undefined ? undefined : await require(auth.secretName, [PASSWORD_KEY]);
    const passwords = named === undefined ? password : decoded(named[PASSWORD_KEY] ?? '');
    const sentinelSecret = cluster.spec.sentinel?.secretName;
    if (sentinelSecret !== undefined) await require(sentinelSecret, [PASSWORD_KEY]);
    let authority: string | undefined;
    if (tls !== undefined) {
      const data = await require(tls.secretName ?? tlsSecretName(name), ['tls.crt', 'tls.key', 'ca.crt']);
      authority = decoded(data['ca.crt'] ?? '');
      if (tls.clientAuthoritySecretName !== undefined)
        await require(tls.clientAuthoritySecretName, ['ca.crt']);
    }
    const bound = this.#cached.find(SECRET, { namespace, name: serviceBindingName(name) });
    const binding =
      missing.length > 0 ? undefined : { ...boundPassword(passwords, bound, Date.now()), authority };
    // The pods do not need these, so a missing one holds nothing up.
    const userPasswords = new Map<string, UserPassword>();
    for (const user of cluster.spec.users ?? [])
      userPasswords.set(user.name, await this.#userPassword(cluster, user.name, user.secretName));
    return { clusterSecret: shared, password, binding, userPasswords, authority, missing };
  }

  async archiverToken(cluster: PaxosCluster): Promise<string> {
    const { value } = await this.#generatedValue(cluster, {
      secretName: archiverName(cluster.metadata.name),
      key: TOKEN_KEY,
      generate: randomSecret,
      build: (token) => tokenSecret(cluster, token),
    });
    return value;
  }

  /** A message for the first missing or incomplete Secret of an archive. The replicas do not need these. */
  async lackingFor(namespace: string, location: ArchiveLocation | undefined): Promise<string | undefined> {
    for (const { name, keys } of archiveSecrets(location)) {
      const data = await this.#namedData(namespace, name);
      const lacking = keys.find((key) => data?.[key] === undefined);
      if (lacking !== undefined) return lackingText(name, lacking, data);
    }
    return undefined;
  }

  async #userPassword(
    cluster: PaxosCluster,
    user: string,
    secretName: string | undefined,
  ): Promise<UserPassword> {
    const { namespace, name } = cluster.metadata;
    if (secretName !== undefined) {
      const data = await this.#namedData(namespace, secretName);
      const found = data?.[PASSWORD_KEY];
      return found === undefined
        ? { lacking: lackingText(secretName, PASSWORD_KEY, data) }
        : { password: decoded(found) };
    }
    const { value, lacking } = await this.#generatedValue(cluster, {
      secretName: ownUserSecretName(name, user),
      key: PASSWORD_KEY,
      generate: randomPassword,
      build: (password) => userSecret(cluster, user, password),
    });
    return lacking === undefined ? { password: value } : { lacking };
  }

  /** The existing value, or a generated one. It is stored unless the cluster is paused or being deleted. */
  async #generatedValue(
    { metadata, spec }: PaxosCluster,
    { secretName: name, key, generate, build }: GeneratedValue,
  ): Promise<{ value: string; lacking?: string }> {
    const { namespace } = metadata;
    const known = this.#cached.find(SECRET, { namespace, name });
    const found = (known === undefined ? this.#remembered(namespace, name)?.data : dataOf(known))?.[key];
    if (found !== undefined) return { value: decoded(found) };
    // The cache may be stale.
    const live = await this.#api.find<LooseObject>(SECRET, { namespace, name });
    const value = dataOf(live)?.[key];
    if (value !== undefined) {
      // A Secret without the label was created by a user and is not in the cache.
      if (live?.metadata.labels?.[CLUSTER_LABEL] === undefined) this.#remember(namespace, name, dataOf(live));
      return { value: decoded(value) };
    }
    const generated = generate();
    const object = build(generated);
    if (spec.paused || metadata.deletionTimestamp !== undefined || object === undefined) {
      return { value: generated, lacking: lackingText(name, key, live) };
    }
    try {
      await this.#write(object, key, live);
      return { value: generated };
    } catch (error) {
      if (error instanceof AlreadyExists) {
        const other = dataOf(await this.#api.get<LooseObject>(SECRET, { namespace, name }))?.[key];
        // If the other Secret lacks the key, the next reconcile adds it. Until then the generated value must
        // not be used.
        if (other === undefined) throw error;
        return { value: decoded(other) };
      }
      // A quota or an admission policy. Everything else continues.
      if (!isRefusal(error)) throw error;
      return { value: generated, lacking: `${lackingText(name, key, live)}: ${error.message}` };
    }
  }

  /** Adds the key to `live`, but only to this version, so that it overwrites no value. */
  async #write(object: OwnedObject, key: string, live: LooseObject | undefined): Promise<void> {
    // Without an owner: server-side apply adds it later, but cannot remove one that was set at creation.
    const { ownerReferences: _, ...metadata } = object.metadata;
    if (live === undefined) {
      await this.#api.create(SECRET, { ...object, metadata });
      return;
    }
    const { namespace, name } = metadata;
    const { uid, resourceVersion } = live.metadata;
    const data = { [key]: dataOf(object as unknown as LooseObject)?.[key] };
    await this.#api.patch(SECRET, { namespace, name }, { metadata: { uid, resourceVersion }, data });
  }

  async #namedData(namespace: string, name: string): Promise<Readonly<Record<string, string>> | undefined> {
    const known = this.#remembered(namespace, name);
    if (known !== undefined) return known.data;
    const data = dataOf(await this.#api.find<LooseObject>(SECRET, { namespace, name }));
    this.#remember(namespace, name, data);
    return data;
  }

  #remembered(namespace: string, name: string): Named | undefined {
    const known = this.#named.get(`${namespace}/${name}`);
    const ageMs = known === undefined ? Infinity : performance.now() - known.readMs;
    return ageMs < (known?.data === undefined ? MISSING_AGE_MS : NAMED_AGE_MS) ? known : undefined;
  }

  #remember(namespace: string, name: string, data: Named['data']): void {
    const nowMs = performance.now();
    for (const [other, { readMs }] of this.#named)
      if (nowMs - readMs >= NAMED_AGE_MS) this.#named.delete(other);
    this.#named.set(`${namespace}/${name}`, { data, readMs: nowMs });
  }
}

function lackingText(name: string, key: string, live: object | undefined): string {
  return live === undefined ? `the Secret ${name} does not exist` : `the Secret ${name} lacks the key ${key}`;
}

function randomSecret(): string {
  return randomBytes(SECRET_BYTES).toString('base64url');
}

/** Letters and digits only, for URLs and command lines. */
function randomPassword(): string {
  return randomBytes(SECRET_BYTES).toString('hex');
}

/** Without empty values, which replicas reject. */
function dataOf(secret: LooseObject | undefined): Readonly<Record<string, string>> | undefined {
  if (secret === undefined) return undefined;
  const data = (secret['data'] ?? {}) as Record<string, string>;
  return Object.fromEntries(Object.entries(data).filter(([, value]) => value !== ''));
}

function decoded(base64: string): string {
  return Buffer.from(base64, 'base64').toString('utf8');
}
