/**
 * The pod in which the plugin runs one `paxosctl` command on a cluster's archive. It is derived from the pod
 * of the archiver, which already has the image, the user, the placement and the access that the operator has
 * determined. The command is started with `kubectl exec`, so its output, which may contain the data of
 * applications, is not stored in the logs of a node.
 */
import { adminEndpoints, type archivePodSpec, CLAIM_LABEL } from '../../src/desired/archive/archive-pod.ts';
import { type archiverDeployment, DESTINATION_ANNOTATION } from '../../src/desired/archive/archiver.ts';
import { archiveAccess } from '../../src/desired/archive/location.ts';
import { excluded, type Labelled } from '../../src/desired/backup-exclusion.ts';
import { archivePodSelector } from '../../src/desired/labels.ts';
import { type Mount, secretMount } from '../../src/desired/mounts.ts';
import { DEFAULT_USER, validPasswordsSource } from '../../src/desired/password-sources.ts';
import { sourceAffinity } from '../../src/desired/standby/source.ts';
import type { PaxosCluster } from '../../src/resource/paxos-cluster.ts';
import { API_VERSION, KIND } from '../../src/resource/release.ts';
import type { ArchiveLocation } from '../../src/resource/spec/archive-location.ts';

export type ArchiverDeployment = ReturnType<typeof archiverDeployment>;
type PodSpec = ReturnType<typeof archivePodSpec>;

/** It is also the name of the container. Only `restore-keys` gets the secrets of the cluster. */
export type TaskName = 'restore-keys' | 'archive-events';

export interface TaskPod {
  readonly manifest: { readonly metadata: Labelled; readonly spec: PodSpec };
  /** The options with which `paxosctl` finds the archive and the cluster in this pod. */
  readonly options: readonly string[];
}

export interface TaskChoices {
  readonly task: TaskName;
  readonly podName: string;
  /** Replaces the memory request and limit of a replica. */
  readonly memory: string | undefined;
}

/** This directory is writable in every container, even with a read-only root file system. */
const PID_FILE = '/dev/shm/task.pid';

/**
 * The pod ends by itself if the plugin cannot delete it: five minutes after its start if no command comes, and
 * otherwise a minute after the command, which leaves time to deliver the output.
 */
const WATCHDOG = `trap 'exit 0' TERM
waited=0
while [ ! -s ${PID_FILE} ] && [ $waited -lt 300 ]; do sleep 1; waited=$((waited + 1)); done
while [ -s ${PID_FILE} ] && kill -0 "$(cat ${PID_FILE})" 2>/dev/null; do sleep 1; done
sleep 60
`;

/** kubectl may exit with 0 when its connection breaks, so the exit code is sent as the last line instead. */
export const EXIT_LINE = /^paxosctl exited with code (\d+)$/;
const COMMAND = `echo $$ >${PID_FILE}; paxosctl "$@"; echo "paxosctl exited with code $?" >&2`;

/** The options of the archiver that name the files of the cluster secret and of TLS. */
const ADMIN_FILE_OPTION = /^--(?:cluster-secret|tls-(?:cert|key|ca))-file=/;

export function commandInPod(args: readonly string[]): string[] {
  return ['sh', '-c', COMMAND, 'sh', ...args];
}

/** The replay keeps the values that exceed its memory in `TMPDIR`. */
const SCRATCH: Mount = {
  volume: { name: 'scratch', emptyDir: {} },
  volumeMount: { name: 'scratch', mountPath: '/tmp' },
  options: [],
};

export function taskPod(cluster: PaxosCluster, archiver: ArchiverDeployment, choices: TaskChoices): TaskPod {
  const { task, podName, memory } = choices;
  const { name, uid } = cluster.metadata;
  const { metadata = {}, spec: template = { containers: [] } } = archiver.spec?.template ?? {};
  const { [DESTINATION_ANNOTATION]: destination = '{}', ...annotations } = metadata.annotations ?? {};
  const archive = JSON.parse(destination) as ArchiveLocation;
  const access = archiveAccess(archive, 'from');
  const { image, imagePullPolicy, env, securityContext } = containerOf(archiver);
  const connects = task === 'restore-keys';
  const mounts = [...access.mounts, ...(connects ? clusterMounts(cluster, archiver) : []), SCRATCH];
  // The label of the claim would attract other pods to this one.
  const inherited = Object.entries(metadata.labels ?? {}).filter(([key]) => key !== CLAIM_LABEL);
  const labels = {
    ...Object.fromEntries(inherited),
    'app.kubernetes.io/name': `paxoskv-${task}`,
    ...archivePodSelector(name, task),
  };
  const container = {
    name: task,
    image,
    imagePullPolicy,
    env,
    securityContext,
    command: ['sh', '-c', WATCHDOG],
    resources: resourcesOf(cluster, memory),
    volumeMounts: mounts.map(({ volumeMount }) => volumeMount),
  };
  const manifest = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: excluded({
      name: podName,
      labels,
      annotations,
      ownerReferences: [{ apiVersion: API_VERSION, kind: KIND, name, uid }],
    }),
    spec: {
      ...template,
      affinity: { ...template.affinity, ...sourceAffinity({ archive }) },
      containers: [container],
      volumes: mounts.map(({ volume }) => volume),
      restartPolicy: 'Never',
      // Both commands can be killed at any moment.
      terminationGracePeriodSeconds: 1,
    },
  };
  const endpoints = connects ? [`--endpoints=${adminEndpoints(cluster)}`] : [];
  return {
    manifest,
    options: [...access.options, ...endpoints, ...mounts.flatMap(({ options }) => options)],
  };
}

function containerOf(archiver: ArchiverDeployment): Partial<PodSpec['containers'][number]> {
  return archiver.spec?.template.spec?.containers.find(({ name }) => name === 'archiver') ?? {};
}

/** The archiver's mounts of the cluster secret and the certificate, and the password of clients. */
function clusterMounts(cluster: PaxosCluster, archiver: ArchiverDeployment): Mount[] {
  const { args = [], volumeMounts = [] } = containerOf(archiver);
  const files = args.filter((option) => ADMIN_FILE_OPTION.test(option));
  const ofArchiver = volumeMounts.flatMap((volumeMount) => {
    const options = files.filter((option) => option.includes(`=${volumeMount.mountPath}/`));
    const volume = archiver.spec?.template.spec?.volumes?.find(({ name }) => name === volumeMount.name);
    return volume === undefined || options.length === 0 ? [] : [{ volume, volumeMount, options }];
  });
  const password = validPasswordsSource(cluster, DEFAULT_USER);
  if (password === undefined) return ofArchiver;
  return [...ofArchiver, secretMount('auth', password.secretName, { 'password-file': password.key })];
}

/** The replay needs as much memory as a replica. */
function resourcesOf({ spec }: PaxosCluster, memory: string | undefined): PaxosCluster['spec']['resources'] {
  if (memory === undefined) return spec.resources;
  const { requests, limits } = spec.resources ?? {};
  return { requests: { ...requests, memory }, limits: { ...limits, memory } };
}
