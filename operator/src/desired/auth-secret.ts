/**
 * The Secret with the clients' password and connection details, as the service binding specification defines
 * them. The operator creates it unless the spec names another Secret or turns passwords off.
 */
import type { V1Secret } from '@kubernetes/client-node';
import { base64, secretsIn } from './cluster-secret.ts';
import { hostAndPort } from '../../../node/lib/addresses.ts';
import { ownAuthSecretName, serviceHost } from './names.ts';
import { retainedMetadata, type OwnedMetadata, type Owned } from './owned-object.ts';
import { PORTS } from './ports.ts';
import type { DesiredStateInput } from './desired-state-input.ts';

/** The replicas read this key as a file with one password per line, at most two. */
export const PASSWORD_KEY = 'password';

/** The Secret that the pods mount; undefined without a password. */
export function authSecretName({
  metadata,
  spec,
}: Pick<DesiredStateInput, 'metadata' | 'spec'>): string | undefined {
  return spec.auth.enabled ? (spec.auth.secretName ?? ownAuthSecretName(metadata.name)) : undefined;
}

export function authSecret(input: DesiredStateInput): Owned<V1Secret> | undefined {
  const { metadata, spec, password } = input;
  if (!spec.auth.enabled || spec.auth.secretName !== undefined || password === undefined) return undefined;
  return bindingSecret(input, ownAuthSecretName(metadata.name), 'default', password);
}

export function bindingSecret(
  input: Pick<DesiredStateInput, 'metadata' | 'spec' | 'tls'>,
  name: string,
  username: string,
  password: string,
): Owned<V1Secret> {
  return secretOf(retainedMetadata(input, name), connectionEntries(input, { username, password }));
}

interface Login {
  readonly username: string;
  /** One per line. */
  readonly password: string;
}

/** Those that are undefined are left out. */
type Entries = Readonly<Record<string, string | undefined>>;

export function connectionEntries(
  { metadata, tls }: Pick<DesiredStateInput, 'metadata' | 'tls'>,
  login: Login | undefined,
  service: string = metadata.name,
): Entries {
  const host = serviceHost(service, metadata.namespace);
  return {
    type: 'redis',
    provider: 'paxoskv',
    host,
    port: String(PORTS.redis),
    ...login,
    uri: redisUri(tls.isRequired, login, host, PORTS.redis),
    'tls-uri': tls.clients && redisUri(true, login, host, PORTS.redis),
    'ca.crt': tls.authority,
  };
}

export function redisUri(usesTls: boolean, login: Login | undefined, host: string, port: number): string {
  const user =
    login === undefined ? '' : `${login.username}:${encodeURIComponent(secretsIn(login.password)[0] ?? '')}@`;
  return `${usesTls ? 'rediss' : 'redis'}://${user}${hostAndPort(host, port)}`;
}

export function secretOf(metadata: OwnedMetadata, entries: Entries): Owned<V1Secret> {
  const data = Object.entries(entries).flatMap(([key, value]) =>
    value === undefined ? [] : [[key, base64(value)] as const],
  );
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata,
    type: 'servicebinding.io/redis',
    data: Object.fromEntries(data),
  };
}
