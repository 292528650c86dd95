/** A pub/sub message, as `PUBLISH` or `SPUBLISH` sends it. */
export interface ChannelMessage {
  /** True for `SPUBLISH`. Shard channels have a separate namespace. */
  readonly isSharded: boolean;
  readonly channel: string;
  readonly payload: string;
  /** True if another shard has relayed it, so that it must not be relayed again. */
  readonly isForeign?: boolean;
}

/** What a client can subscribe to. The log and snapshots store these names, so they must not change. */
export const TOPIC_KINDS = ['channel', 'pattern', 'shard'] as const;
export type TopicKind = (typeof TOPIC_KINDS)[number];
