/** What a pod needs to reach the other cluster of a pair, or its archive. */
import type { V1Affinity } from '@kubernetes/client-node';
import type { StandbySource } from '../../resource/spec/standby.ts';
import { besideArchiver } from '../archive/archive-pod.ts';
import {
  type ArchiveAccess,
  archiveAccess,
  archiveSecrets,
  givenOptions,
  type NeededSecret,
} from '../archive/location.ts';
import { CLUSTER_SECRET_KEY } from '../cluster-secret.ts';
import type { Manifest } from '../manifest.ts';
import { secretMount } from '../mounts.ts';

const NO_ACCESS: ArchiveAccess = { options: [], mounts: [], serviceAccountName: undefined, variables: [] };

export function sourceAccess(source: StandbySource): ArchiveAccess {
  const { archive, secretName, serverName } = source;
  const access = archive === undefined ? NO_ACCESS : archiveAccess(archive, 'archive');
  if (secretName === undefined) return access;
  const options = givenOptions({ primary: sourceUrls(source).join(','), 'primary-server-name': serverName });
  const mounts = [
    secretMount('source-secret', secretName, { 'primary-secret-file': CLUSTER_SECRET_KEY }),
    secretMount('source-authority', source.authoritySecretName ?? secretName, {
      'primary-ca-file': 'ca.crt',
    }),
  ];
  return { ...access, options: [...options, ...access.options], mounts: [...mounts, ...access.mounts] };
}

export function sourceUrls({ endpoints = [] }: StandbySource = {}): string[] {
  return endpoints.map((endpoint) => `https://${endpoint}`);
}

export function sourceAffinity({ archive }: StandbySource): Manifest<V1Affinity> {
  return archive?.volume === undefined ? {} : besideArchiver(archive.volume.claimName);
}

export function sourceSecrets({
  archive,
  secretName,
  authoritySecretName,
}: StandbySource = {}): NeededSecret[] {
  if (secretName === undefined) return archiveSecrets(archive);
  return [
    { name: secretName, keys: [CLUSTER_SECRET_KEY] },
    { name: authoritySecretName ?? secretName, keys: ['ca.crt'] },
    ...archiveSecrets(archive),
  ];
}
