/** A link as the choice of a replica sees it. */
import type { LinkStatus, ReplicaCondition } from '../../../lib/gateway-protocol/frames.ts';
import { WITNESS_SILENCE_MS_MAX } from '../limits.ts';
import type { Distance } from './distance.ts';
import type { Lag } from './lag.ts';

export interface MeasuredLink {
  readonly lastStatus: LinkStatus | undefined;
  /** Undefined until the replica has been probed. */
  readonly lastCondition: ReplicaCondition | undefined;
  readonly silentMs: number;
  readonly distance: Distance;
  readonly lag: Lag;
}

export function isTalking(link: MeasuredLink): boolean {
  return link.silentMs <= WITNESS_SILENCE_MS_MAX;
}

/** A replica can have several addresses, and so several links. Its id is unique only in its cluster. */
export function isSameReplica(one: MeasuredLink, other: MeasuredLink | undefined): boolean {
  return (
    one.lastStatus?.id === other?.lastStatus?.id && one.lastStatus?.cluster === other?.lastStatus?.cluster
  );
}
