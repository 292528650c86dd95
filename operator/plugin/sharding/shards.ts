/** Finds the PaxosClusters of the shards that a command is about. */
import type { OptionSpec } from '../../../node/lib/cli/command-line.ts';
import { EXIT } from '../../../node/lib/cli/exit-code.ts';
import { CommandFailure, refused } from '../../../node/lib/cli/failure.ts';
import { InvalidInput } from '../../../node/lib/errors.ts';
import { SHARD_OF_LABEL } from '../../src/desired/labels.ts';
import { possibleShardNames } from '../../src/desired/shard-labels.ts';
import type { PaxosCluster } from '../../src/resource/paxos-cluster.ts';
import { shardName } from '../../src/resource/spec/shards.ts';
import { listClusters, readAwakeCluster } from '../cluster.ts';
import type { Invocation } from '../command.ts';
import { asFailure, type Kubectl } from '../kubectl.ts';

export const SHARD_OPTION: OptionSpec = { name: 'shard', value: 'N', help: 'use only this shard' };
export const NO_RESOURCE = 'its PaxosCluster does not exist';

export interface Shard {
  readonly shard: number;
  readonly name: string;
  /** Undefined if the resource has been deleted. */
  readonly cluster: PaxosCluster | undefined;
  /** True until the operator has seen its split complete. */
  readonly isNew: boolean;
}

export function hasSeveralShards({ spec }: PaxosCluster): boolean {
  return (spec.shards ?? 1) > 1;
}

/** Returns the cluster itself, followed by the other shards that its `spec.shards` has created. */
export async function readShards(kubectl: Kubectl, parent: PaxosCluster): Promise<Shard[]> {
  const { metadata, spec, status } = parent;
  const own = { shard: spec.shardOf?.shard ?? 0, name: metadata.name, cluster: parent, isNew: false };
  if (!hasSeveralShards(parent)) return [own];
  const children = await listClusters(kubectl, `--selector=${SHARD_OF_LABEL}=${metadata.name}`);
  return possibleShardNames(metadata.name).flatMap((name, shard): Shard[] => {
    if (shard === 0) return [own];
    const cluster = children.find((each) => each.metadata.name === name);
    const isOwner = status.shards?.members.some((each) => each.shard === shard) === true;
    const isNew = !isOwner && cluster?.spec.shardOf?.split !== undefined;
    return isOwner || cluster !== undefined ? [{ shard, name, cluster, isNew }] : [];
  });
}

/** Returns what the first unfinished shard is waiting for, or undefined if all have finished. */
export async function progressOfShards(
  kubectl: Kubectl,
  parent: PaxosCluster,
  progressOf: (cluster: PaxosCluster, shard: Shard) => string | undefined,
): Promise<string | undefined> {
  const shards = await readShards(kubectl, parent).catch(asFailure);
  if (shards instanceof CommandFailure) return shards.message;
  const pending = shards.flatMap((each) => {
    const progress = each.cluster === undefined ? NO_RESOURCE : progressOf(each.cluster, each);
    if (progress === undefined) return [];
    return shards.length === 1 ? progress : `${each.name}: ${progress}`;
  });
  return pending[0];
}

/** Returns the name of the shard that `--shard` chooses, if it is given. Throws `InvalidInput`. */
export function chosenShard({ name, line }: Invocation, { spec }: PaxosCluster): string | undefined {
  if (!line.has('shard')) return undefined;
  if (spec.shards === undefined)
    throw new InvalidInput(
      '--shard',
      line.text('shard'),
      `must be omitted, because ${name} has no spec.shards`,
    );
  return shardName(name, line.integer('shard', 0, spec.shards - 1));
}

export function shardOfPod(parent: string, pod: string): string | undefined {
  const owner = /^(.*)-\d+$/.exec(pod)?.[1];
  return possibleShardNames(parent).find((name) => name === owner);
}

/** For commands that act on one pod. Every shard has the same ordinals, so an ordinal chooses none. */
export async function readShardOfPod(
  invocation: Invocation,
  cluster: PaxosCluster,
  pod = '',
): Promise<PaxosCluster> {
  const { kubectl, name } = invocation;
  const chosen =
    chosenShard(invocation, cluster) ?? (hasSeveralShards(cluster) ? shardOfPod(name, pod) : name);
  if (chosen === undefined)
    throw new CommandFailure(
      EXIT.usage,
      `${name} has several shards, and the command does not say which one is meant`,
      `add --shard N, or give the full name of a pod, such as ${shardName(name, 1)}-0`,
    );
  return chosen === name ? cluster : await readAwakeCluster(kubectl, chosen);
}

/** For changes that the operator copies to all shards, and would overwrite on a single one. */
export function requireWholeCluster(
  kubectl: Kubectl,
  { metadata, spec: { shardOf } }: PaxosCluster,
  command: string,
): void {
  if (shardOf !== undefined)
    throw refused(
      `${metadata.name} is shard ${shardOf.shard} of ${shardOf.name}, and this command applies to all shards together`,
      kubectl.suggest('paxoskv', ...command.split(' '), shardOf.name),
    );
}

export function noteSingleShard({ name, output }: Invocation, { spec: { shardOf } }: PaxosCluster): void {
  if (shardOf !== undefined)
    output.note(`${name} is only shard ${shardOf.shard}. The name of the whole cluster is ${shardOf.name}.`);
  if (shardOf?.split !== undefined)
    output.note(`It is being split from shard ${shardOf.split.source}, and may not serve any keys yet.`);
}
