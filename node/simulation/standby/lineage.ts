/** A primary and its standbys, which hold one store. */
import type { ReplicationStatus } from '../../lib/admin-api/replication.ts';
import type { AssembledReplica } from '../../src/replica/assemble.ts';
import { Violation } from '../violation.ts';
import { call } from '../clients/collection-calls.ts';
import type { Call } from '../clients/session-client.ts';
import type { Machine } from '../machine/machine.ts';
import { Connection } from '../groups/connection.ts';
import type { Group } from '../groups/group.ts';
import { Groups } from '../groups/groups.ts';
import { drawNoise } from '../groups/noise-calls.ts';
import type { KeyScope } from '../groups/workload.ts';

export class Lineage extends Groups implements KeyScope {
  readonly prefix = '';
  readonly burstGapMeanMs = 22;
  readonly drawNoise = drawNoise;

  get promotions(): number {
    return Math.max(...this.all.map(({ status }) => status?.term.promotions ?? 0));
  }

  /** The group that serves the newest branch of the history. */
  get primary(): Group | undefined {
    const { promotions } = this;
    return this.running.find(
      ({ status }) => status?.role === 'primary' && status.term.promotions === promotions,
    );
  }

  connect(group: Group, machine: Machine, replica: AssembledReplica): Connection {
    return new Connection(group, machine, replica);
  }

  append(key: string, token: string): Call {
    return call('RPUSH', key, token);
  }

  protected check(
    group: Group,
    { following }: ReplicationStatus,
    before: ReplicationStatus | undefined,
  ): void {
    checkOnePrimary(group, this.all);
    if (following !== null && following.primary !== (before?.following ?? following).primary)
      this.world.count('second standby moved on');
  }
}

/** Two groups may serve together only if a forced promotion separates them. */
function checkOnePrimary(group: Group, groups: readonly Group[]): void {
  if (group.status?.role !== 'primary') return;
  const { promotions } = group.status.term;
  const rival = groups.find(
    (other) =>
      other !== group && other.status?.role === 'primary' && other.status.term.promotions === promotions,
  );
  if (rival !== undefined) throw new Violation(`OnePrimary: both ${group.name} and ${rival.name} serve`);
}
