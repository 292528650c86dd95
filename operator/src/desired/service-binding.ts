/**
 * The Secret that `status.binding` names (servicebinding.io). It is derived from the Secret that the replicas
 * read, which can belong to the user, and holds two passwords during a change.
 */
import type { V1Secret } from '@kubernetes/client-node';
import { connectionEntries, redisUri, secretOf } from './auth-secret.ts';
import type { DesiredStateInput } from './desired-state-input.ts';
import { externalAddress } from './external-addresses.ts';
import { TRACKING_LABEL } from './labels.ts';
import {
  leaderServiceName,
  readServiceName,
  serviceBindingName,
  serviceHost,
  shardsServiceName,
} from './names.ts';
import { ownedMetadata, type Owned } from './owned-object.ts';
import { PORTS } from './ports.ts';

export const CHANGES_AT = 'paxoskv.dev/password-changes-at';
/** An annotation with `auth.secretName`. It is absent if the operator has generated the password. */
export const PASSWORD_SOURCE = 'paxoskv.dev/password-source';

export function serviceBinding(input: DesiredStateInput): Owned<V1Secret> | undefined {
  const { metadata, spec, binding, tls } = input;
  if (binding === undefined) return undefined;
  const { name, namespace } = metadata;
  const { password, changesAt } = binding;
  const login = password === undefined ? undefined : { username: 'default', password };
  const inside = (service: string): string =>
    redisUri(tls.isRequired, login, serviceHost(service, namespace), PORTS.redis);
  const outside = (service: typeof spec.readService): string | undefined => {
    const address = externalAddress(service);
    return address && redisUri(tls.isRequired, login, address.host, address.redisPort);
  };
  const annotations = {
    ...(changesAt === undefined ? {} : { [CHANGES_AT]: changesAt }),
    ...(spec.auth.secretName === undefined ? {} : { [PASSWORD_SOURCE]: spec.auth.secretName }),
  };
  const owned = ownedMetadata(input, serviceBindingName(name), { annotations });
  // No Secret has the label by which Argo CD tracks its objects.
  const { [TRACKING_LABEL]: _, ...labels } = owned.labels;
  return secretOf(
    { ...owned, labels },
    {
      ...connectionEntries(input, login),
      ssl: String(tls.isRequired),
      'write-uri': inside(leaderServiceName(name)),
      'read-uri': spec.readService && inside(readServiceName(name)),
      'cluster-uri':
        spec.shards === undefined
          ? undefined
          : redisUri(tls.isRequired, login, serviceHost(shardsServiceName(name), namespace), PORTS.cluster),
      'external-uri': outside(spec.service),
      'external-write-uri': outside(spec.writeService),
      'external-read-uri': outside(spec.readService),
    },
  );
}
