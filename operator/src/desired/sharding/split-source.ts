/** What the seed pod and the replicators of a new shard need to reach the shard that splits. */
import { shardName, type SplitSpec } from '../../resource/spec/shards.ts';
import { adminEndpoints } from '../archive/archive-pod.ts';
import type { ArchiveAccess } from '../archive/location.ts';
import { CLUSTER_SECRET_KEY } from '../cluster-secret.ts';
import type { DesiredStateInput } from '../desired-state-input.ts';
import { secretMount } from '../mounts.ts';
import { clusterSecretName } from '../names.ts';
import { rootName } from '../shard-labels.ts';

const TLS_FILES = {
  'primary-ca-file': 'ca.crt',
  'primary-cert-file': 'tls.crt',
  'primary-key-file': 'tls.key',
};

export function splitSourceAccess(input: DesiredStateInput, { source }: SplitSpec): ArchiveAccess {
  const root = rootName(input);
  const metadata = { ...input.metadata, name: shardName(root, source) };
  const tls = input.tls.clients;
  return {
    options: [`--primary=${adminEndpoints({ spec: input.spec, metadata })}`],
    mounts: [
      secretMount('source-secret', clusterSecretName(root), { 'primary-secret-file': CLUSTER_SECRET_KEY }),
      ...(tls === undefined ? [] : [secretMount('source-tls', tls.secretName, TLS_FILES)]),
    ],
    serviceAccountName: undefined,
    variables: [],
  };
}
