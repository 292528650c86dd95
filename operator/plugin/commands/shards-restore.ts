/** `shards restore` asks the operator to replace the data of one shard from the cluster's archive. */
import { EXIT } from '../../../node/lib/cli/exit-code.ts';
import { CommandFailure, refused } from '../../../node/lib/cli/failure.ts';
import { InvalidInput } from '../../../node/lib/errors.ts';
import { RESTORE_SHARD_ANNOTATION } from '../../src/resource/annotations.ts';
import type { PaxosCluster } from '../../src/resource/paxos-cluster.ts';
import {
  parseShardRestore,
  type ShardRestoreOptions,
  shardRestoreRequest,
  tokenOf,
} from '../../src/resource/shard-restore-request.ts';
import { isRestorePhase } from '../../src/resource/status/shard-restore.ts';
import { conditionOf, patchCluster, readAwakeCluster, requireUnpaused } from '../cluster.ts';
import { CLUSTER_NAME, type Command, type Invocation } from '../command.ts';
import { confirm } from '../confirmation.ts';
import { chosenShard } from '../sharding/shards.ts';
import { progressTowards, WAIT_OPTIONS, waiterOf } from '../waiting.ts';
import { TIME_OPTIONS } from './restore.ts';
import type { Kubectl } from '../kubectl.ts';

export const SHARDS_RESTORE: Command = {
  name: 'shards restore',
  operands: [CLUSTER_NAME],
  summary: 'Replace the data of one shard from the archive, while the others serve',
  notes:
    'NAME is the cluster, with --shard, or the resource of a shard other than 0. The shard loses its writes after the restored time. If the restore fails, the shard keeps its data.',
  examples: ['demo --shard 1', 'demo --shard 0 --time 2026-03-01T14:30:00Z'],
  options: [
    { name: 'shard', value: 'N', help: 'the shard to restore' },
    ...TIME_OPTIONS,
    { name: 'backup', value: 'NAME', help: 'restore this backup of the shard, without later writes' },
    { name: 'cluster-id', value: 'ID', help: 'restore the archive of this earlier cluster id of the shard' },
    { name: 'replace-data', help: "confirm that the shard's data is replaced, instead of being asked" },
    ...WAIT_OPTIONS,
  ],
  async run(invocation) {
    const { line, output } = invocation;
    const options = optionsOf(invocation);
    const shard = await readShard(invocation);
    const { name } = shard.metadata;
    const wait = waiterOf({ ...invocation, name });
    const request = runningRequest(shard, options) ?? (await sendRequest(invocation, shard, options));
    if (line.has('no-wait')) {
      output.result({ name, done: false, message: null }, `${name} will be restored`);
      return EXIT.ok;
    }
    const { status } = await wait((cluster) => progressOf(invocation.kubectl, cluster, request));
    const message = status.shardRestore?.request?.message;
    output.result({ name, done: true, message }, `${name} is restored: ${message}`);
    return EXIT.ok;
  },
};

function optionsOf({ line }: Invocation): ShardRestoreOptions {
  const given = {
    time: line.text('time'),
    clock: line.text('clock'),
    backup: line.text('backup'),
    cluster: line.text('cluster-id'),
  };
  const parsed = parseShardRestore(shardRestoreRequest('', given));
  if (typeof parsed === 'string') throw new CommandFailure(EXIT.usage, `the options are invalid: ${parsed}`);
  return parsed;
}

async function readShard(invocation: Invocation): Promise<PaxosCluster> {
  const { kubectl, name } = invocation;
  const named = await readAwakeCluster(kubectl, name);
  if (named.spec.shards === undefined && named.spec.shardOf === undefined)
    throw refused(`${name} has no shards`, kubectl.suggest('paxoskv', 'restore', 'NEWNAME', '--from', name));
  const chosen = chosenShard(invocation, named) ?? (named.spec.shardOf && name);
  if (chosen === undefined) throw new InvalidInput('--shard', undefined, 'must name the shard to restore');
  if (chosen === name) return named;
  const shard = await readAwakeCluster(kubectl, chosen);
  // An independent cluster with this name would restore its own shard 0.
  if (shard.spec.shardOf?.name !== name)
    throw refused(`the PaxosCluster ${chosen} is not a shard of ${name}`, kubectl.suggestStatus(name));
  return shard;
}

/** Repeating the command only waits. It must not restart a restore that is half done. */
function runningRequest({ status }: PaxosCluster, options: ShardRestoreOptions): string | undefined {
  const last = status.shardRestore?.request?.annotation;
  if (last === undefined || isRestorePhase(status, 'Completed', 'Failed')) return undefined;
  return last === shardRestoreRequest(tokenOf(last), options) ? last : undefined;
}

async function sendRequest(
  { kubectl, line }: Invocation,
  shard: PaxosCluster,
  options: ShardRestoreOptions,
): Promise<string> {
  const { name } = shard.metadata;
  const token = shard.status.shardRestore?.token;
  requireUnpaused(kubectl, shard);
  if (shard.spec.backup === undefined) throw refused(`${name} has no spec.backup, and therefore no archive`);
  if (token === undefined)
    throw refused(`the operator has not offered a restore of ${name}`, 'check that the operator is running');
  const state = options.time ?? options.backup ?? 'the end of its archive';
  if (!line.has('replace-data'))
    await confirm({
      name,
      operation: 'restore of a shard',
      claim: `this shard loses all writes after ${state}`,
      hint: 'add --replace-data',
    });
  const request = shardRestoreRequest(token, options);
  await patchCluster(kubectl, name, { metadata: { annotations: { [RESTORE_SHARD_ANNOTATION]: request } } });
  return request;
}

/** Throws `CommandFailure` if the request has failed. */
function progressOf(kubectl: Kubectl, cluster: PaxosCluster, request: string): string | undefined {
  const { token, request: last } = cluster.status.shardRestore ?? {};
  const hint = kubectl.suggestStatus(cluster.metadata.name);
  if (last?.annotation !== request) {
    if (token === tokenOf(request)) return 'waiting for the operator';
    throw refused('the request has no effect, because another one came first or has replaced it', hint);
  }
  if (last.phase === 'Failed') throw refused(`the restore failed: ${last.message}`, hint);
  // Until the other replicas have joined, new writes exist on only one.
  if (last.phase === 'Completed') return progressTowards(cluster, 'MembersReady');
  return conditionOf(cluster, 'Progressing')?.message ?? last.message;
}
