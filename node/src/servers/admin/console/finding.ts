/** One statement about the state of a cluster, with what to do about it. */
import type { ClusterView } from './cluster-view.ts';
import type { ReplicaView } from './replica-view.ts';

/**
 * `critical`: clients fail, or data is in doubt. `warning`: clients work, but the next fault may stop them.
 * `notice`: nothing to do.
 */
export type Level = 'critical' | 'warning' | 'notice' | 'healthy';

export interface Finding {
  /** For programs: a code never changes its meaning. */
  readonly code: string;
  readonly level: Level;
  /**
   * The id of the replica, or the shard, that the finding is about. Code and subject identify a finding while
   * its sentence changes.
   */
  readonly subject?: string;
  readonly sentence: string;
  /** The recommended action. */
  readonly advice: string;
  /** A link to further reading: a file in `docs`, with an optional heading. */
  readonly document: string | undefined;
}

export type Rule = (view: ClusterView) => readonly Finding[];

/** `shop-0, shop-1 and shop-2`. */
export function namesOf(replicas: readonly ReplicaView[]): string {
  const names = replicas.map(({ name }) => name);
  const last = names.pop() ?? '';
  return names.length === 0 ? last : `${names.join(', ')} and ${last}`;
}
