/** What a connection has at one shard. In a cluster without shards, it has a single upstream. */
import { CarriedState } from './carried-state.ts';
import type { Link } from './link.ts';
import type { Shard } from './shards.ts';
import type { Stream } from './stream.ts';

export interface Upstream {
  readonly shard: Shard;
  state: CarriedState;
  stream: Stream | undefined;
  /** The link of the stream, or of the last one. */
  link: Link | undefined;
  /** The preferred replica to which a lane has moved the upstream, until another one is preferred. */
  triedLink: Link | undefined;
}

export function newUpstream(shard: Shard): Upstream {
  return { shard, state: CarriedState.NONE, stream: undefined, link: undefined, triedLink: undefined };
}

export function leaveStream(upstream: Upstream, frame: 'abandon' | 'close'): void {
  if (upstream.stream !== undefined) upstream.link?.leave(upstream.stream, frame);
  upstream.stream = undefined;
}

export function isServed({ shard, stream, link }: Upstream): boolean {
  return stream?.isAttached === true && shard.replicas.usable.includes(link as Link);
}

/** Whether the stream is at an unusable replica, although another one is usable. */
export function isStranded({ shard, stream, link }: Upstream): boolean {
  return stream !== undefined && shard.replicas.strands(link as Link);
}

/** Whether no usable replica can take input, either on the upstream's stream or on a new one. */
export function isCutOff({ shard, stream, link }: Upstream): boolean {
  return stream === undefined ? !shard.isAvailable : !shard.replicas.usable.includes(link as Link);
}
