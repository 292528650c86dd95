/** The log messages about splits and about the hash slots of a shard. */
import { fencedText } from '../../../lib/shard-status/displacement.ts';
import { type Ownership, rangeText } from '../../../lib/sharding/ownership.ts';
import type { ReplicaEvent } from '../../events/replica-events.ts';
import { type ReplicationState, servedOwnership } from '../../replication/state.ts';

export function shardNotices(before: ReplicationState, after: ReplicationState): ReplicaEvent[] {
  const notices: ReplicaEvent[] = [];
  const split = splitText(after);
  if (split !== undefined && split !== splitText(before))
    notices.push({ kind: 'notice', name: 'shard-split', text: split });
  const slots = slotsText(servedOwnership(after));
  if (slots !== slotsText(servedOwnership(before)))
    notices.push({ kind: 'notice', name: 'shard-slots', text: slots });
  return notices;
}

function splitText({ handover }: ReplicationState): string | undefined {
  if (handover === null || handover.split === null) return undefined;
  const { number, split, phase, reason } = handover;
  return `split ${number}, which moves the hash slots ${rangeText(split.slots)} to shard ${split.shard}, is ${phase}${reason === null ? '' : `: ${reason}`}`;
}

function slotsText(ownership: Ownership | null): string {
  if (ownership === null) return 'this cluster is no longer sharded';
  const { shard, slots, isSweeping, needsJoin } = ownership;
  if (ownership.isFenced === true) return fencedText(shard);
  if (needsJoin)
    return `shard ${shard} serves no hash slot until it has joined the other shards: run paxosctl shards join`;
  return `shard ${shard} serves the hash slots ${rangeText(slots)}${isSweeping ? ', and is deleting the keys of other shards' : ''}`;
}
