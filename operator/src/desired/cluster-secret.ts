/** The secret that the replicas share. The operator sends it to their admin ports. */
import type { V1Secret } from '@kubernetes/client-node';
import { clusterSecretName } from './names.ts';
import { retainedMetadata, type Owned } from './owned-object.ts';
import type { DesiredStateInput } from './desired-state-input.ts';

/** The replicas read this key as a file with one secret per line. */
export const CLUSTER_SECRET_KEY = 'secret';

export function clusterSecret(
  input: Pick<DesiredStateInput, 'metadata' | 'spec'>,
  value: string,
): Owned<V1Secret> {
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: retainedMetadata(input, clusterSecretName(input.metadata.name)),
    type: 'Opaque',
    data: { [CLUSTER_SECRET_KEY]: base64(value) },
  };
}

/** Replicas ignore these lines. */
const COMMENT = /^#(?:[ \t]|$)/;

export function secretsIn(text = ''): string[] {
  return text.split(/\r\n|\r|\n/).filter((line) => line.trim() !== '' && !COMMENT.test(line));
}

/** For `spec.users`. Replicas refuse a file with a line such as `#production`, but never see these Secrets. */
export function userPasswordsIn(text?: string): string[] {
  return secretsIn(text).filter((line) => !line.startsWith('#'));
}

/**
 * The first secret in the file, as the value of an HTTP header: one character per byte. Replicas accept each
 * secret in the file.
 */
export function firstSecret(text: string): string | undefined {
  const [first] = secretsIn(text);
  return first === undefined ? undefined : Buffer.from(first).toString('latin1');
}

export function base64(text: string): string {
  return Buffer.from(text).toString('base64');
}
