/** The paths of kinds and objects in the Kubernetes API. */
import type { Kind } from './kind.ts';
import type { ObjectName } from './kube-object.ts';

/** The path of all objects of a kind, or of those in one namespace. */
export function collectionPath({ apiVersion, plural }: Kind, namespace?: string): string {
  const scope = namespace === undefined ? '' : `/namespaces/${encodeURIComponent(namespace)}`;
  return `${groupVersionPath(apiVersion)}${scope}/${plural}`;
}

export function objectPath(
  kind: Kind,
  { namespace, name }: ObjectName,
  subresource?: 'status' | 'scale' | 'eviction' | 'resize',
): string {
  const path = `${collectionPath(kind, namespace)}/${encodeURIComponent(name)}`;
  return subresource === undefined ? path : `${path}/${subresource}`;
}

/** The path where the API server lists the kinds of a group and version. */
export function groupVersionPath(apiVersion: string): string {
  return apiVersion.includes('/') ? `/apis/${apiVersion}` : `/api/${apiVersion}`;
}
