/** Describes the place of one shard in its cluster. */
import { isFenced, isInProgress, type ReplicationStatus } from '../../lib/admin-api/replication.ts';
import { shardOf } from '../../lib/admin-api/shards.ts';
import type { Output } from '../../lib/cli/output.ts';
import { FENCED_REMEDY, fencedText } from '../../lib/shard-status/displacement.ts';
import { rangeText, type Split } from '../../lib/sharding/ownership.ts';
import { slowedGatewaysOf, slowedNote } from '../../lib/sharding/slowed-gateways.ts';
import { replicationOf } from './cluster-shards.ts';
import type { Survey } from '../client/cluster-status.ts';

export function shardNotes(status: ReplicationStatus): string[] {
  const { ownership, target, handover } = status;
  if (ownership === null) return [];
  const { shard, slots } = target ?? ownership;
  if (isFenced(status)) return [fencedNote(ownership.shard)];
  if (ownership.needsJoin)
    return [
      `Shard ${shard} was restored or recovered. It serves database 0 only after paxosctl shards join.`,
    ];
  if (target !== null)
    return [
      `Shard ${shard} is a copy of shard ${ownership.shard}, and has not taken the hash slots ${rangeText(slots)}.`,
    ];
  const notes = [`Shard ${shard} serves the hash slots ${rangeText(slots)}.`];
  if (isInProgress(handover) && handover.split !== null)
    notes.push(
      handover.phase === 'given'
        ? givenText(shard, handover.split)
        : `The hash slots ${rangeText(handover.split.slots)} are moving to shard ${handover.split.shard}.`,
    );
  if (ownership.isSweeping) notes.push('It is deleting the keys of other shards.');
  return notes;
}

export function fencedNote(shard: number): string {
  return `The data of two shards has diverged: ${fencedText(shard)}. To resolve this, ${FENCED_REMEDY}.`;
}

export function givenText(source: number, { shard, slots }: Split): string {
  return `Shard ${source} no longer serves the hash slots ${rangeText(slots)}, and shard ${shard} has not confirmed that it does. The replicas end the split once both shards have a quorum and reach each other.`;
}

/** Only the survey of shard 0 has anything to report. */
export function noteSlowedGateways({ reached }: Survey, output: Output): void {
  const names = slowedGatewaysOf(reached.map(({ status }) => status));
  if (names.length > 0) output.note(slowedNote(names));
}

/** For the commands that work on the replicas of one group. */
export function warnOfOtherShards(found: Survey, output: Output): void {
  const status = replicationOf(found);
  if ((status?.ownership?.shards.length ?? 0) < 2) return;
  output.warn(
    `this covers only shard ${shardOf(status)}: repeat the command with the --endpoints of each other shard`,
  );
}
