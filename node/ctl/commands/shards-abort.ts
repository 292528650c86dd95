/** `paxosctl shards abort` undoes a split whose target has not taken its hash slots. */
import { setTimeout as pause } from 'node:timers/promises';
import { isInProgress, type ReplicationStatus } from '../../lib/admin-api/replication.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { CommandFailure, refused } from '../../lib/cli/failure.ts';
import { rangeText, type SplitTarget } from '../../lib/sharding/ownership.ts';
import { splitInProgress } from '../../src/replication/plan/growth.ts';
import { nextSplitStep } from '../../src/replication/plan/next-split-step.ts';
import type { Command, Invocation } from '../cli/command.ts';
import { attempt, throughElection } from '../replication/attempt.ts';
import { clientOf, eachShard, type Group } from '../sharding/shard-groups.ts';

/** Requests for the range may be waiting. */
const POLL_MS = 50;

export const SHARDS_ABORT: Command = {
  name: 'shards abort',
  operands: [],
  summary: 'Undo the split in progress, unless the new shard has taken its hash slots',
  notes:
    'Once the source has stopped serving the hash slots, the new shard has to confirm that it will never take them. Exits with 4 if it is too late, and with 5 if the split is still in progress.',
  options: [{ name: 'wait', value: 'TIME', help: 'how long to wait for the new shard', fallback: '30s' }],
  async run({ line, connections, output, signal }: Invocation): Promise<ExitCode> {
    const waitMs = line.durationMs('wait') ?? 0;
    let failure: Error | undefined;
    for await (const source of eachShard(connections, signal)) {
      if (source instanceof Error) {
        failure ??= source;
        continue;
      }
      const split = splitInProgress(source.status);
      if (split === undefined) continue;
      const { ownership } = await cancel(source, split, waitMs, signal);
      const slots = rangeText(split.slots);
      if (ownership?.shards.some(({ shard }) => shard === split.shard) === true)
        throw refused(`it is too late to abort: shard ${split.shard} serves the hash slots ${slots}`);
      output.result(
        { aborted: true, shard: split.shard },
        `The split is aborted, and shard ${source.status.ownership.shard} keeps the hash slots ${slots}. Stop the replicas at ${split.endpoints.join(',')}, and delete their directories.`,
      );
      return EXIT.ok;
    }
    if (failure !== undefined) throw failure;
    output.result({ aborted: false }, 'No split is in progress.');
    return EXIT.ok;
  },
};

/** Returns the status of the source after the split has ended in any way. */
async function cancel(
  { connections }: Group,
  split: SplitTarget,
  waitMs: number,
  signal: AbortSignal,
): Promise<ReplicationStatus> {
  const clients = {
    source: clientOf(connections, signal),
    target: clientOf(connections.withEndpoints(split.endpoints), signal),
  };
  const deadlineMs = performance.now() + waitMs;
  for (;;) {
    const source = await throughElection(() => clients.source.status(), signal);
    const { handover } = source;
    if (!isInProgress(handover) || handover.number !== split.number) return source;
    const isWanted = (cluster: string): boolean => cluster === handover.to;
    const status =
      handover.phase === 'given' ? await attempt(clients.target.status({ isWanted })) : undefined;
    const target =
      status === undefined || status instanceof Error
        ? undefined
        : { status, hasAllVoters: false, uncertaintyMs: Infinity };
    const move = nextSplitStep({ source, target, isCancelled: true });
    const outcome =
      move && (await throughElection(() => clients[move.at].submit(move.cluster, move.step), signal));
    if (outcome?.refusal === null) continue;
    if (performance.now() > deadlineMs)
      throw new CommandFailure(
        EXIT.unknown,
        `the split is still in progress: ${status instanceof Error ? status.message : (outcome?.refusal ?? 'the new shard has not decided')}`,
        `shard ${split.shard} may have accepted writes, so start its replicas and repeat the command. If they are lost, recover or restore that shard, and run paxosctl shards join`,
      );
    await pause(POLL_MS, undefined, { signal });
  }
}
