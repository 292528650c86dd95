/** What a connection has at one shard. In a cluster without shards, it has a single leg. */
import { CarriedState } from './carried-state.ts';
import type { Link } from './link.ts';
import type { Shard } from './shards.ts';
import type { Stream } from './stream.ts';

export interface Leg {
  readonly shard: Shard;
  state: CarriedState;
  stream: Stream | undefined;
  /** The link of the stream, or of the last one. */
  link: Link | undefined;
}

export function newLeg(shard: Shard): Leg {
  return { shard, state: CarriedState.NONE, stream: undefined, link: undefined };
}

export function leaveStream(leg: Leg, frame: 'abandon' | 'close'): void {
  if (leg.stream !== undefined) leg.link?.leave(leg.stream, frame);
  leg.stream = undefined;
}

export function isServed({ shard, stream, link }: Leg): boolean {
  return stream?.isAttached === true && shard.replicas.usable.includes(link as Link);
}

/** Whether the stream is at an unusable replica, although another one is usable. */
export function isStranded({ shard, stream, link }: Leg): boolean {
  const { usable } = shard.replicas;
  return stream !== undefined && usable.length > 0 && !usable.includes(link as Link);
}

/** Whether no usable replica can take input, either on the leg's stream or on a new one. */
export function isCutOff({ shard, stream, link }: Leg): boolean {
  return stream === undefined ? !shard.isAvailable : !shard.replicas.usable.includes(link as Link);
}
