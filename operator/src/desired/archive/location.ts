/** What a pod needs to reach an archive. */
import type { V1EnvVar } from '@kubernetes/client-node';
import type { ArchiveLocation } from '../../resource/spec/archive-location.ts';
import type { Manifest } from '../manifest.ts';
import { type Mount, secretDirectoryMount, secretMount } from '../mounts.ts';

const VOLUME = 'archive';
const PROXY_KEY = 'url';

type S3Location = NonNullable<ArchiveLocation['s3']>;

export interface ArchiveAccess {
  /** Options for `paxosctl`. */
  readonly options: readonly string[];
  readonly mounts: readonly Mount[];
  readonly serviceAccountName: string | undefined;
  readonly variables: readonly Manifest<V1EnvVar>[];
}

export function archiveAccess(
  { s3, volume }: ArchiveLocation,
  option: 'from' | 'to' | 'archive',
): ArchiveAccess {
  const url = s3 === undefined ? [`/${VOLUME}`, volume?.path] : [`s3://${s3.bucket}`, s3.prefix];
  const options = givenOptions({
    [option]: url.filter((part) => part !== undefined).join('/'),
    's3-endpoint': s3?.endpoint,
    's3-region': s3?.region,
    's3-addressing': s3?.addressing?.toLowerCase(),
  });
  if (option === 'to') options.push(...encryptionOptions(s3?.encryption));
  const mounts: Mount[] = [];
  if (volume !== undefined) mounts.push(claimMount(VOLUME, volume.claimName, option !== 'to'));
  if (s3?.secretName !== undefined)
    mounts.push(secretDirectoryMount('s3-keys', s3.secretName, 's3-credentials-dir'));
  if (s3?.authoritySecretName !== undefined)
    mounts.push(secretMount('s3-authority', s3.authoritySecretName, { 's3-ca-file': 'ca.crt' }));
  return {
    options,
    mounts,
    serviceAccountName: s3?.serviceAccountName,
    variables: proxyVariables(s3?.proxy),
  };
}

function encryptionOptions(encryption: S3Location['encryption']): string[] {
  return [
    ...givenOptions({ 's3-sse': encryption?.type, 's3-sse-kms-key-id': encryption?.kmsKeyId }),
    ...(encryption?.bucketKey === true ? ['--s3-sse-bucket-key'] : []),
  ];
}

function proxyVariables(proxy: S3Location['proxy']): Manifest<V1EnvVar>[] {
  if (proxy === undefined) return [];
  const { url = '', secretName: name, noProxy } = proxy;
  const source =
    name === undefined ? { value: url } : { valueFrom: { secretKeyRef: { name, key: PROXY_KEY } } };
  return [
    { name: 'HTTPS_PROXY', ...source },
    { name: 'HTTP_PROXY', ...source },
    ...(noProxy === undefined ? [] : [{ name: 'NO_PROXY', value: noProxy }]),
  ];
}

export interface NeededSecret {
  readonly name: string;
  readonly keys: readonly string[];
}

/** The Secrets that a location names, each with the keys that it must have. */
export function archiveSecrets({ s3 }: ArchiveLocation = {}): NeededSecret[] {
  return [
    { name: s3?.secretName, keys: ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY'] },
    { name: s3?.authoritySecretName, keys: ['ca.crt'] },
    { name: s3?.proxy?.secretName, keys: [PROXY_KEY] },
  ].flatMap(({ name, keys }) => (name === undefined ? [] : [{ name, keys }]));
}

/** Mounts the claim at `/name`. */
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
