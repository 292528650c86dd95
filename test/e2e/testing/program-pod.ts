/** A pod that runs a test program: a ConfigMap has its files, and the replicas' image has Node.js. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { NODE_IMAGE } from '../../../scripts/kubernetes/images.ts';
import { isReady, type Namespace, type Pod } from './kube.ts';
import { until } from './waiting.ts';

const START_MS = 90_000;

export interface ProgramPod {
  readonly name: string;
  /** The program, followed by the files that it imports, as paths in the repository. */
  readonly files: readonly [string, ...string[]];
  /** Another image that has Node.js. */
  readonly image?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly env?: readonly object[];
  /** Further fields of the pod's spec. */
  readonly spec?: object;
  /** The readiness probe. */
  readonly readiness: { readonly path: string; readonly port: number };
}

/** Resolves when the pod is ready. */
export async function startProgramPod(namespace: Namespace, program: ProgramPod): Promise<Pod> {
  const { name } = program;
  await namespace.apply(sourcesOf(program));
  await namespace.apply(podOf(program, namespace.programPlacement));
  return await until(`${name} runs`, START_MS, async () => {
    const pod = await namespace.find<Pod>('pod', name);
    return pod !== undefined && isReady(pod) ? { done: pod } : { yet: `it is ${pod?.status.phase}` };
  });
}

/** A ConfigMap key cannot contain a slash or an at sign. */
const keyOf = (file: string): string => file.replaceAll(/[/@]/g, '_');

function sourcesOf({ name, files }: ProgramPod): object {
  const root = path.join(import.meta.dirname, '..', '..', '..');
  const data = Object.fromEntries(
    files.map((file) => [keyOf(file), readFileSync(path.join(root, file), 'utf8')]),
  );
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data };
}

function podOf(
  { name, files, image = NODE_IMAGE, labels, env = [], spec, readiness }: ProgramPod,
  placement: object,
): object {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, labels: { 'paxoskv.dev/e2e': 'client', ...labels } },
    spec: {
      ...placement,
      ...spec,
      restartPolicy: 'Never',
      automountServiceAccountToken: false,
      terminationGracePeriodSeconds: 1,
      securityContext: { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } },
      containers: [
        {
          name: 'client',
          image,
          imagePullPolicy: 'IfNotPresent',
          command: ['node', `/program/${files[0]}`],
          env,
          readinessProbe: { httpGet: readiness, periodSeconds: 1 },
          resources: { requests: { cpu: '50m', memory: '64Mi' } },
          securityContext: {
            allowPrivilegeEscalation: false,
            readOnlyRootFilesystem: true,
            capabilities: { drop: ['ALL'] },
          },
          volumeMounts: [{ name: 'program', mountPath: '/program' }],
        },
      ],
      volumes: [
        {
          name: 'program',
          configMap: { name, items: files.map((file) => ({ key: keyOf(file), path: file })) },
        },
      ],
    },
  };
}
