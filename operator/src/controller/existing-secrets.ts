/** Changes to Secrets that exist already: some fields are immutable, and some Secrets belong to users. */
import type { KubeObject } from '../kube/kube-object.ts';
import type { LooseObject } from './cluster-objects.ts';

type Data = Readonly<Record<string, string>>;
type SecretFields = KubeObject & { readonly type?: string; readonly data?: Data };

/**
 * Returns the desired form of an operator-owned Secret, keeping its current type and, if the Secret is
 * immutable, its current data.
 */
export function withoutImmutableFields(wanted: KubeObject, live: LooseObject): KubeObject {
  const { data = {}, type: _, ...rest } = wanted as SecretFields;
  const present = (live['data'] ?? {}) as Data;
  const kept = live['immutable'] === true ? Object.keys(data).filter((key) => key in present) : undefined;
  const written = kept === undefined ? data : Object.fromEntries(kept.map((key) => [key, present[key]]));
  return {
    ...rest,
    ...typeOf(live),
    ...(Object.keys(written).length === 0 ? {} : { data: written }),
  };
}

/**
 * Returns the connection keys that are missing from a password Secret that the user created before the
 * cluster. The Secret gets no label and no owner, so it outlives the cluster. Returns undefined if the Secret
 * is immutable or managed by a controller.
 */
export function missingKeysOf(wanted: KubeObject, live: LooseObject): KubeObject | undefined {
  const { apiVersion, kind, metadata, data } = wanted as SecretFields;
  const isControlled = live.metadata.ownerReferences?.some(({ controller }) => controller === true) ?? false;
  if (data === undefined || isControlled || live['immutable'] === true) return undefined;
  const { name, namespace = '' } = metadata;
  const present = (live['data'] ?? {}) as Data;
  const free = Object.entries(data).filter(([key, value]) => (present[key] ?? value) === value);
  const added = { data: Object.fromEntries(free) };
  return { apiVersion, kind, metadata: { name, namespace }, ...typeOf(live), ...added };
}

function typeOf({ type }: LooseObject): object {
  return type === undefined ? {} : { type };
}
