/** Reads and writes the data of Secrets as text. */
import { decodeText } from '../../../node/lib/config-files/decode-text.ts';
import { base64 } from '../desired/cluster-secret.ts';
import type { OwnedObject } from '../desired/owned-object.ts';
import { SECRET } from '../kube/builtin-kinds.ts';
import type { KubeApi } from '../kube/kube-api.ts';
import type { LooseObject } from './cluster-objects.ts';

export type SecretData = Readonly<Record<string, string>>;

/** Decodes the values, and leaves out empty ones, which replicas reject. */
export function dataOf(secret: LooseObject | undefined): SecretData | undefined {
  if (secret === undefined) return undefined;
  const entries = Object.entries((secret['data'] ?? {}) as SecretData).filter(([, value]) => value !== '');
  return Object.fromEntries(entries.map(([key, value]) => [key, decodeText(Buffer.from(value, 'base64'))]));
}

/** Says which of the keys a Secret lacks. Returns undefined if it has all of them. */
export function lackingText(
  name: string,
  keys: readonly string[],
  data: SecretData | undefined,
): string | undefined {
  if (data === undefined) return `the Secret ${name} does not exist`;
  const lacking = keys.filter((key) => data[key] === undefined);
  return lacking.length === 0 ? undefined : `the Secret ${name} lacks the key ${lacking.join(' and ')}`;
}

/**
 * Creates `secret` with these values, or sets them in `live`. The change applies only to that version, so it
 * never overwrites a value that a user or another operator process has stored in the meantime.
 */
export async function storeValues(
  api: KubeApi,
  secret: OwnedObject,
  values: SecretData,
  live: LooseObject | undefined,
): Promise<LooseObject> {
  const data = Object.fromEntries(Object.entries(values).map(([key, value]) => [key, base64(value)]));
  // Without an owner: server-side apply adds it later, but cannot remove one that was set at creation.
  const { ownerReferences: _, ...metadata } = secret.metadata;
  if (live === undefined) {
    const created = { ...secret, metadata, data: { ...(secret['data'] as SecretData | undefined), ...data } };
    return await api.create(SECRET, created);
  }
  const { uid, resourceVersion } = live.metadata;
  return await api.patch<LooseObject>(SECRET, metadata, { metadata: { uid, resourceVersion }, data });
}
