/** The Kubernetes objects of a program that runs beside the demo's cluster. */
import { ON_CONTROL_PLANE } from '../../test/e2e/testing/nodes.ts';

export interface Workload {
  readonly name: string;
  readonly container: object;
  /** The folder in which `files` appear. */
  readonly folder: string;
  /** The contents of files by their relative paths. */
  readonly files: Readonly<Record<string, string>>;
  /** Further objects that the program needs. */
  readonly objects?: readonly object[];
}

/** A ConfigMap key cannot contain a slash. */
const keyOf = (file: string): string => file.replaceAll('/', '_');

/** The program runs on the control plane, so that it can show the loss of any worker. */
export function objectsOf({ name, container, folder, files, objects = [] }: Workload): object {
  const labels = { 'app.kubernetes.io/name': name };
  const metadata = { name, labels };
  const data = Object.fromEntries(Object.entries(files).map(([file, text]) => [keyOf(file), text]));
  const items = Object.keys(files).map((file) => ({ key: keyOf(file), path: file }));
  const spec = {
    ...ON_CONTROL_PLANE,
    serviceAccountName: name,
    containers: [{ name, ...container, volumeMounts: [{ name: 'files', mountPath: folder }] }],
    volumes: [{ name: 'files', configMap: { name, items } }],
  };
  return {
    apiVersion: 'v1',
    kind: 'List',
    items: [
      ...objects,
      { apiVersion: 'v1', kind: 'ServiceAccount', metadata },
      { apiVersion: 'v1', kind: 'ConfigMap', metadata, data },
      {
        apiVersion: 'apps/v1',
        kind: 'Deployment',
        metadata,
        spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
      },
    ],
  };
}
