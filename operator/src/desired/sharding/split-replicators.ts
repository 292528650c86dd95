/** The replicators of a new shard, which copy the log of its source and log the steps of the split. */
import type { V1Deployment } from '@kubernetes/client-node';
import { notBelow } from '../../resource/spec/resources.ts';
import { adminEndpoints, archivePodSpec } from '../archive/archive-pod.ts';
import { ARCHIVER_PORT } from '../archive/archiver.ts';
import { givenOptions } from '../archive/location.ts';
import type { DesiredStateInput } from '../desired-state-input.ts';
import { archivePodSelector } from '../labels.ts';
import { adminClientMounts } from '../mounts.ts';
import { archiverName, serviceHost } from '../names.ts';
import type { Owned } from '../owned-object.ts';
import { HOSTNAME } from '../spreading.ts';
import { followContainer, followDeployment } from '../standby/replicator.ts';
import { splitSourceAccess } from './split-source.ts';

/** Clients wait while a handover is unfinished, so a spare replicator runs on another node. */
const REPLICATORS = 2;
const REQUESTS = { cpu: '50m', memory: '256Mi' };

export function splitReplicatorDeployment(input: DesiredStateInput): Owned<V1Deployment> | undefined {
  const { name, namespace } = input.metadata;
  const { shardOf, backup, resources } = input.spec;
  if (shardOf?.split === undefined) return undefined;
  const container = followContainer(input);
  const options = givenOptions({
    endpoints: adminEndpoints(input),
    archiver: backup && `http://${serviceHost(archiverName(name), namespace)}:${ARCHIVER_PORT}`,
  });
  const podAffinityTerm = {
    topologyKey: HOSTNAME,
    labelSelector: { matchLabels: archivePodSelector(name, 'replicator') },
  };
  const pod = archivePodSpec(input, {
    container: {
      ...container,
      args: [...container.args, ...options],
      // A ResourceQuota may require limits, which the replicas then have too.
      resources: {
        ...resources,
        requests: { cpu: requestOf('cpu', input), memory: requestOf('memory', input) },
      },
    },
    access: splitSourceAccess(input, shardOf.split),
    mounts: adminClientMounts(input),
    affinity: {
      podAntiAffinity: {
        preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm }],
      },
    },
  });
  return followDeployment(input, pod, REPLICATORS);
}

/** Kubernetes refuses a request above the limit. */
function requestOf(name: keyof typeof REQUESTS, { spec }: DesiredStateInput): string {
  const limit = spec.resources.limits?.[name];
  return limit === undefined || notBelow(limit, REQUESTS[name]) ? REQUESTS[name] : limit;
}
