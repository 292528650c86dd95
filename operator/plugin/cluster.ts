/**
 * Reads and changes a PaxosCluster. The resource is not validated, because the plugin must also display
 * resources that are invalid or come from another release.
 */
import { EXIT } from '../../node/lib/cli/exit-code.ts';
import { CommandFailure, refused } from '../../node/lib/cli/failure.ts';
import { InvalidInput } from '../../node/lib/errors.ts';
import { suggestion } from '../../node/lib/logging/suggestion.ts';
import { rootName } from '../src/desired/shard-labels.ts';
import { NAME_RULES } from '../src/resource/cluster-name.ts';
import { withContext } from '../src/resource/kubectl-command.ts';
import type { PaxosCluster } from '../src/resource/paxos-cluster.ts';
import type { Condition, ConditionType } from '../src/resource/status/conditions.ts';
import { asFailure, type Kubectl } from './kubectl.ts';

const RESOURCE = 'paxosclusters.paxoskv.dev';

/** Also accepts the form `pxkv/demo`. Throws `InvalidInput`. */
export function clusterName(field: string, text: string): string {
  const name = text.replace(/^(?:pxkv|paxosclusters?)(?:\.paxoskv\.dev)?\//, '');
  const broken = NAME_RULES.find((rule) => !rule.holds({ metadata: { name } }));
  if (broken !== undefined) throw new InvalidInput(field, text, broken.must.replace(' in metadata.name', ''));
  return name;
}

export async function findCluster(kubectl: Kubectl, name: string): Promise<PaxosCluster | undefined> {
  const cluster = await kubectl.find<PaxosCluster>(RESOURCE, name);
  return cluster && completed(cluster, kubectl);
}

export async function listClusters(kubectl: Kubectl, ...options: string[]): Promise<PaxosCluster[]> {
  return (await kubectl.list<PaxosCluster>(RESOURCE, ...options)).map((cluster) =>
    completed(cluster, kubectl),
  );
}

/** Adds the fields that a new cluster may lack, and the user's context to the commands that its status suggests. */
function completed(cluster: PaxosCluster, { context }: Kubectl): PaxosCluster {
  const status = JSON.stringify({ ...cluster.status }, (_, value: unknown) =>
    typeof value === 'string' ? withContext(value, context) : value,
  );
  return {
    ...cluster,
    status: JSON.parse(status) as PaxosCluster['status'],
    metadata: { ...cluster.metadata, annotations: { ...cluster.metadata.annotations } },
  };
}

export async function readCluster(kubectl: Kubectl, name: string): Promise<PaxosCluster> {
  const cluster = await findCluster(kubectl, name);
  if (cluster !== undefined) return cluster;
  const others = await listClusters(kubectl).catch(asFailure);
  const meant =
    others instanceof CommandFailure
      ? ''
      : suggestion(
          name,
          others.map(({ metadata }) => metadata.name),
        );
  throw new CommandFailure(
    EXIT.no,
    `there is no PaxosCluster ${name} in this namespace${meant}`,
    kubectl.suggest('get', 'paxoscluster', '--all-namespaces'),
  );
}

/** For commands that need pods. */
export async function readAwakeCluster(kubectl: Kubectl, name: string): Promise<PaxosCluster> {
  const cluster = await readCluster(kubectl, name);
  if (cluster.spec.hibernated === true && holds(cluster, 'Hibernated'))
    throw refused(`${name} is hibernated`, kubectl.suggest('paxoskv', 'hibernate', 'off', rootName(cluster)));
  return cluster;
}

/** For commands that depend on the operator. */
export function requireUnpaused(kubectl: Kubectl, { metadata: { name }, spec }: PaxosCluster): void {
  if (spec.paused)
    throw refused(
      `${name} is paused, so the operator makes no changes`,
      kubectl.suggest(
        'patch',
        'paxoscluster',
        spec.shardOf?.name ?? name,
        '--type',
        'merge',
        '-p',
        '{"spec":{"paused":false}}',
      ),
    );
}

export async function patchCluster(
  kubectl: Kubectl,
  name: string,
  patch: object,
): Promise<Pick<PaxosCluster, 'spec'>> {
  return await kubectl.json(['patch', RESOURCE, name, '--type=merge', `--patch=${JSON.stringify(patch)}`]);
}

export function conditionOf({ status }: PaxosCluster, type: ConditionType): Condition | undefined {
  return status.conditions?.find((condition) => condition.type === type);
}

/** Whether the status describes the current spec. */
export function isObserved({ metadata, status }: PaxosCluster): boolean {
  return status.observedGeneration === metadata.generation;
}

export function holds(cluster: PaxosCluster, type: ConditionType): boolean {
  return isObserved(cluster) && conditionOf(cluster, type)?.status === 'True';
}
