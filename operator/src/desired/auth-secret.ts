/**
 * The Secret with the clients' password and connection details, as the service binding specification defines them. The
 * operator creates it unless the spec names another Secret or turns passwords off.
 */
import { base64 } from './cluster-secret.ts';
import { ownAuthSecretName, serviceHost } from './names.ts';
import { retainedMetadata, type OwnedObject } from './owned-object.ts';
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

export function authSecret(input: DesiredStateInput): OwnedObject | undefined {
  const { metadata, spec, password } = input;
  if (!spec.auth.enabled || spec.auth.secretName !== undefined) return undefined;
  return bindingSecret(input, ownAuthSecretName(metadata.name), 'default', password);
}

export function bindingSecret(
  input: Pick<DesiredStateInput, 'metadata' | 'spec'>,
  name: string,
  username: string,
  password: string,
): OwnedObject {
  const { metadata, spec } = input;
  const host = serviceHost(metadata.name, metadata.namespace);
  const [first = ''] = password.split('\n');
  const scheme = spec.tls === undefined ? 'redis' : 'rediss';
  const entries = {
    type: 'redis',
    provider: 'paxoskv',
    host,
    port: String(PORTS.redis),
    username,
    [PASSWORD_KEY]: password,
    uri: `${scheme}://${username}:${encodeURIComponent(first)}@${host}:${PORTS.redis}`,
  };
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: retainedMetadata(input, name),
    type: 'servicebinding.io/redis',
    data: Object.fromEntries(Object.entries(entries).map(([key, value]) => [key, base64(value)])),
  };
}
