/** Detects a node or zone that holds a quorum of the voters. */
import type { SpreadAttempt } from '../../resource/status/replacement.ts';
import { type ClusterView, type Member, quorumOf } from '../cluster-view.ts';
import type { Observed, ObservedNode } from '../observed.ts';
import { nodeOf } from './unreachable.ts';

/** With fewer zones, one of them always holds a quorum. */
const ZONES_MIN = 3;

type Scope = SpreadAttempt['scope'];

export interface Crowd {
  readonly scope: Scope;
  /** The name of the node or zone. */
  readonly domain: string;
  readonly voters: readonly Member[];
  /** The voter to move. It is not the leader, so that clients are spared a change of leader. */
  readonly surplus: Member;
}

/** The crowd that deserves a warning. */
export function crowdOf(observed: Observed, view: ClusterView): Crowd | undefined {
  const usable = knownNodes(observed).filter(
    ({ eligible, readySinceMs }) => eligible && readySinceMs !== undefined,
  );
  const zones = new Set(usable.flatMap(({ zone }) => zone ?? []));
  return (
    crowdIn('node', observed, view) ?? (zones.size >= ZONES_MIN ? crowdIn('zone', observed, view) : undefined)
  );
}

export function crowdIn(scope: Scope, observed: Observed, view: ClusterView): Crowd | undefined {
  const groups = Map.groupBy(view.voters, (voter) => domainOf(scope, nodeOf(voter, observed), observed));
  for (const [domain, voters] of groups) {
    const surplus = voters.findLast(({ leads }) => !leads);
    if (domain !== undefined && surplus !== undefined && voters.length >= quorumOf(view.voters.length))
      return { scope, domain, voters, surplus };
  }
  return undefined;
}

export function knownNodes({ infrastructure }: Observed): readonly ObservedNode[] {
  return infrastructure?.forbidden === false ? infrastructure.nodes : [];
}

export function domainOf(scope: Scope, node: string | undefined, observed: Observed): string | undefined {
  return scope === 'node' ? node : knownNodes(observed).find(({ name }) => name === node)?.zone;
}
