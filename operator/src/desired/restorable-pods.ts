/**
 * Prepares the pods of a DaemonSet or Deployment for a restore into another namespace. They stay out of
 * backups. If they are restored nevertheless, they look for their cluster in the namespace in which they run.
 */
import { excluded, holdsArchive, type Labelled } from './backup-exclusion.ts';

const VARIABLE = 'PAXOSKV_POD_NAMESPACE';

interface Container {
  readonly image?: string;
  readonly args?: readonly string[];
  readonly env?: readonly { readonly name: string; readonly value?: string }[];
}

export interface PodWorkload {
  readonly metadata: { readonly namespace?: string };
  readonly spec?: {
    readonly template?: {
      readonly metadata?: Labelled;
      readonly spec?: { readonly containers?: readonly Container[] };
    };
  };
}

/**
 * A template without the variable stays as it is until its image changes, so that no pod restarts. A cluster
 * has one if it got its image before the operator was upgraded to release 0.6.0.
 */
export function withRestorablePods<T extends PodWorkload>(desired: T, live: PodWorkload | undefined): T {
  const [running] = live?.spec?.template?.spec?.containers ?? [];
  const { template = {} } = desired.spec ?? {};
  const { containers = [] } = template.spec ?? {};
  const isEarlier = running !== undefined && running.env?.some(({ name }) => name === VARIABLE) !== true;
  if (isEarlier && running.image === containers[0]?.image) return desired;
  const { namespace = '' } = desired.metadata;
  const restorable = {
    metadata: holdsArchive(template) ? template.metadata : excluded(template.metadata ?? {}),
    spec: { ...template.spec, containers: containers.map((each) => inOwnNamespace(each, namespace)) },
  };
  return { ...desired, spec: { ...desired.spec, template: restorable } };
}

/** Kubernetes expands the variable in arguments, and in the variables that follow it. */
function inOwnNamespace({ args = [], env = [], ...rest }: Container, namespace: string): object {
  const relative = (text: string): string => text.replaceAll(`.${namespace}.svc`, `.$(${VARIABLE}).svc`);
  return {
    ...rest,
    args: args.map(relative),
    env: [
      { name: VARIABLE, valueFrom: { fieldRef: { fieldPath: 'metadata.namespace' } } },
      ...env.map((each) => (each.value === undefined ? each : { ...each, value: relative(each.value) })),
    ],
  };
}
