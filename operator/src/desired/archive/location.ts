/** What a pod needs to reach an archive. */
import type { ArchiveLocation } from '../../resource/spec/archive-location.ts';
import { type Mount, secretDirectoryMount, secretMount } from '../mounts.ts';

const VOLUME = 'archive';

export interface ArchiveAccess {
  /** Of `paxosctl`. */
  readonly options: readonly string[];
  readonly mounts: readonly Mount[];
  readonly serviceAccountName: string | undefined;
}

export function archiveAccess({ s3, volume }: ArchiveLocation, direction: 'from' | 'to'): ArchiveAccess {
  const url = s3 === undefined ? [`/${VOLUME}`, volume?.path] : [`s3://${s3.bucket}`, s3.prefix];
  const options = givenOptions({
    [direction]: url.filter((part) => part !== undefined).join('/'),
    's3-endpoint': s3?.endpoint,
    's3-region': s3?.region,
    's3-addressing': s3?.addressing?.toLowerCase(),
  });
  const mounts: Mount[] = [];
  if (volume !== undefined) mounts.push(claimMount(VOLUME, volume.claimName, direction === 'from'));
  if (s3?.secretName !== undefined)
    mounts.push(secretDirectoryMount('s3-keys', s3.secretName, 's3-credentials-dir'));
  if (s3?.authoritySecretName !== undefined)
    mounts.push(secretMount('s3-authority', s3.authoritySecretName, { 's3-ca-file': 'ca.crt' }));
  return { options, mounts, serviceAccountName: s3?.serviceAccountName };
}

/** The Secrets that a location names, each with the keys that it must have. */
export function archiveSecrets({ s3 }: ArchiveLocation = {}): { name: string; keys: readonly string[] }[] {
  return [
    { name: s3?.secretName, keys: ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY'] },
    { name: s3?.authoritySecretName, keys: ['ca.crt'] },
  ].flatMap(({ name, keys }) => (name === undefined ? [] : [{ name, keys }]));
}

/** At `/name`. */
export function claimMount(name: string, claimName: string, readOnly: boolean): Mount {
  return {
    volume: { name, persistentVolumeClaim: { claimName } },
    volumeMount: { name, mountPath: `/${name}`, readOnly },
    options: [],
  };
}

export function givenOptions(values: Readonly<Record<string, string | number | undefined>>): string[] {
  return Object.entries(values).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}=${value}`],
  );
}
