/**
 * Copies a namespace as Velero does: objects come back without UIDs, owners and status, and custom resources
 * come after pods.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { NODE_IMAGE } from '../../../scripts/kubernetes/images.ts';
import { mustKubectl } from '../../testing/api-server.ts';
import type { KubeObject, Namespace } from './kube.ts';

const KINDS =
  'pvc,sa,secret,cm,pod,endpointslice,svc,controllerrevision,rs,ds,deploy,networkpolicy,paxoscluster,pdb,sts';
const LATE_KINDS = new Set(['PaxosCluster', 'PodDisruptionBudget', 'StatefulSet']);
/** These fields are assigned by Kubernetes. */
const ASSIGNED = new Set(['nodeName', 'priority', 'volumeName', 'clusterIPs']);

type Stored = KubeObject & { readonly spec?: object; readonly status?: unknown };

/** Restores the objects of PaxosKV. `between` runs before the PaxosCluster exists. */
export async function copyNamespace(
  from: Namespace,
  to: Namespace,
  between?: () => Promise<void>,
): Promise<void> {
  const objects = (await from.list<Stored>(KINDS))
    .filter(({ metadata }) => metadata.labels?.['velero.io/exclude-from-backup'] !== 'true')
    .filter(({ kind, metadata: { labels = {} } }) => {
      const isOfCluster = ['cluster', 'gateway-of', 'archive-of'].some(
        (key) => `paxoskv.dev/${key}` in labels,
      );
      return isOfCluster || kind === 'PaxosCluster' || kind === 'PersistentVolumeClaim';
    })
    .map(restored);
  // The archive's claim is restored without its files.
  const hasData = ({ kind, metadata }: (typeof objects)[number]): boolean =>
    kind === 'PersistentVolumeClaim' && metadata.name.startsWith('data-');
  const create = (kept: (kind: string) => boolean): Promise<string> =>
    mustKubectl(['--namespace', to.name, 'apply', '--server-side', '--force-conflicts', '-f', '-'], {
      apiVersion: 'v1',
      kind: 'List',
      items: objects.filter(({ kind }) => kept(kind)),
    });
  await create((kind) => kind === 'PersistentVolumeClaim');
  const claims = objects.filter(hasData);
  await Promise.all(claims.map(({ metadata }) => copyVolume(from, to, metadata.name)));
  await create((kind) => kind !== 'PersistentVolumeClaim' && !LATE_KINDS.has(kind));
  await between?.();
  await create((kind) => LATE_KINDS.has(kind));
}

function restored(object: Stored) {
  const {
    metadata: { name, labels, annotations = {} },
    spec,
    status: _,
    ...rest
  } = object;
  const own = Object.entries(annotations).filter(([key]) => !key.includes('kubernetes.io/'));
  const fields = Object.entries(spec ?? {}).filter(
    ([field, value]) => !ASSIGNED.has(field) && (field !== 'clusterIP' || value === 'None'),
  );
  return {
    ...rest,
    metadata: { name, labels, annotations: Object.fromEntries(own) },
    ...(spec && { spec: Object.fromEntries(fields) }),
  };
}

/** The cluster must be idle, because the files are not copied at one instant. */
async function copyVolume(from: Namespace, to: Namespace, claimName: string): Promise<void> {
  const name = `fill-${claimName}`;
  const container = {
    name: 'fill',
    image: NODE_IMAGE,
    command: ['sleep', '600'],
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
    volumeMounts: [{ name: 'data', mountPath: '/data' }],
  };
  const { spec } = await from.get<KubeObject & { spec: { securityContext: object } }>(
    'pod',
    claimName.replace(/^data-/, ''),
  );
  await to.apply({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name },
    spec: {
      terminationGracePeriodSeconds: 0,
      securityContext: spec.securityContext,
      containers: [container],
      volumes: [{ name: 'data', persistentVolumeClaim: { claimName } }],
    },
  });
  await to.must('wait', `pod/${name}`, '--for=condition=Ready', '--timeout=2m');
  const read = `kubectl -n ${from.name} exec ${claimName.replace(/^data-/, '')} -c node -- tar czC /data replica volume-claim`;
  await promisify(execFile)('sh', ['-c', `${read} | kubectl -n ${to.name} exec -i ${name} -- tar xzC /data`]);
  await to.must('delete', 'pod', name);
}
