/**
 * The Secret that `status.binding` names (servicebinding.io). It is derived from the Secret that the replicas
 * read, which can belong to the user, and holds two passwords during a change.
 */
import type { V1Secret } from '@kubernetes/client-node';
import { NOT_BACKED_UP } from './backup-exclusion.ts';
import {
  boundRoute,
  connectionEntries,
  gatewayRoute,
  type Login,
  redisUri,
  secretOf,
} from './connection-entries.ts';
import type { Binding, DesiredStateInput } from './desired-state-input.ts';
import { externalAddress, externalGatewayAddress } from './external-addresses.ts';
import {
  leaderServiceName,
  readServiceName,
  serviceBindingName,
  serviceHost,
  shardsServiceName,
} from './names.ts';
import type { InheritedMetadata, Owned, OwnedMetadata } from './owned-object.ts';
import { DEFAULT_USER } from './password-sources.ts';
import { PORTS } from './ports.ts';
import { derivedSecretMetadata } from './secret-metadata.ts';

export const CHANGES_AT = 'paxoskv.dev/password-changes-at';
/** An annotation with `auth.secretName`. It is absent if the operator has generated the password. */
export const PASSWORD_SOURCE = 'paxoskv.dev/password-source';

export function serviceBinding(input: DesiredStateInput): Owned<V1Secret> | undefined {
  const { metadata, spec, binding, tls } = input;
  if (binding === undefined) return undefined;
  const { name, namespace } = metadata;
  const login = defaultLogin(binding);
  const inside = (service: string): string =>
    redisUri(tls.isRequired, login, serviceHost(service, namespace), PORTS.redis);
  const outside = (service: typeof spec.readService): string | undefined => {
    const address = externalAddress(service);
    return address && redisUri(tls.isRequired, login, address.host, address.redisPort);
  };
  const entries = connectionEntries(boundRoute(input), login);
  const gateway = externalGatewayAddress(spec);
  const annotations = spec.auth.secretName === undefined ? {} : { [PASSWORD_SOURCE]: spec.auth.secretName };
  return secretOf(bindingMetadata(input, serviceBindingName(name), binding, { annotations }), {
    ...entries,
    'write-uri': spec.gateway?.bind === true ? entries['uri'] : inside(leaderServiceName(name)),
    'read-uri': spec.readService && inside(readServiceName(name)),
    'cluster-uri':
      spec.shards === undefined
        ? undefined
        : redisUri(tls.isRequired, login, serviceHost(shardsServiceName(name), namespace), PORTS.cluster),
    'external-uri':
      outside(spec.service) ??
      (gateway && redisUri(gatewayRoute(input).requiresTls, login, gateway.host, gateway.redisPort)),
    'external-write-uri': outside(spec.writeService),
    'external-read-uri': outside(spec.readService),
  });
}

export function defaultLogin({ password }: Binding): Login | undefined {
  return password === undefined ? undefined : { username: DEFAULT_USER, password };
}

export function bindingMetadata(
  input: DesiredStateInput,
  name: string,
  { changesAt }: Binding,
  { labels, annotations }: Partial<InheritedMetadata>,
): OwnedMetadata {
  return derivedSecretMetadata(input, name, {
    labels: { ...NOT_BACKED_UP, ...labels },
    annotations: { ...annotations, ...(changesAt !== undefined && { [CHANGES_AT]: changesAt }) },
  });
}
