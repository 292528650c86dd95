/** A pub/sub message, as `PUBLISH` or `SPUBLISH` sends it. */
export interface ChannelMessage {
  /** True for `SPUBLISH`. Shard channels have a separate namespace. */
  readonly isSharded: boolean;
  readonly channel: string;
  readonly payload: string;
  /** True if another shard has relayed it, so that it must not be relayed again. */
  readonly isForeign?: boolean;
}

/** The log and the frames between replicas store these numbers, so they must not change. */
const MESSAGE_KINDS = { plain: 0, sharded: 1, foreign: 2 } as const;

export function kindOfMessage({ isSharded, isForeign }: ChannelMessage): number {
  if (isForeign === true) return MESSAGE_KINDS.foreign;
  return isSharded ? MESSAGE_KINDS.sharded : MESSAGE_KINDS.plain;
}

export function messageOfKind(kind: number, channel: string, payload: string): ChannelMessage {
  if (kind === MESSAGE_KINDS.foreign) return { isSharded: false, channel, payload, isForeign: true };
  return { isSharded: kind === MESSAGE_KINDS.sharded, channel, payload };
}

/** What a client can subscribe to. The log and snapshots store these names, so they must not change. */
export const TOPIC_KINDS = ['channel', 'pattern', 'shard'] as const;
export type TopicKind = (typeof TOPIC_KINDS)[number];
