/** A pub/sub message, as `PUBLISH` or `SPUBLISH` sends it. */
export interface ChannelMessage {
  /** True for `SPUBLISH`. Shard channels have a separate namespace. */
  readonly isSharded: boolean;
  readonly channel: string;
  readonly payload: string;
}
