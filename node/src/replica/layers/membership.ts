/** The parts that track and change the members and the leader. */
import { Drain } from '../health/drain.ts';
import { ClusterAdmin } from '../members/cluster-admin.ts';
import { SickDiskTransfer } from '../members/sick-disk-transfer.ts';
import { MemberHealth } from '../members/member-health.ts';
import { PeerRegistry } from '../peers/peer-registry.ts';
import type { ReplicaOptions } from '../replica-options.ts';
import type { Turn } from '../turn.ts';
import type { Base } from './base.ts';

export interface Membership {
  readonly peerRegistry: PeerRegistry;
  readonly memberHealth: MemberHealth;
  readonly admin: ClusterAdmin;
  readonly sickDiskTransfer: SickDiskTransfer;
  readonly drain: Drain;
}

export function buildMembership(
  options: ReplicaOptions,
  turn: Turn,
  { core, identity, connected, disk, versionUpgrade }: Base,
): Membership {
  const { self, start, incarnation, addresses, timing, clock, observe } = options;
  const peerRegistry = new PeerRegistry(core, identity, { self, start, incarnation });
  const memberHealth = new MemberHealth(core, { self, timing, connected, disk, turn });
  const admin = new ClusterAdmin(core, {
    self,
    addresses,
    memberHealth,
    clock,
    versionUpgrade,
    connected,
    applier: options.applier,
    peerRegistry,
    turn,
  });
  const hasTransferTarget = (): boolean =>
    core.configurations.latest?.members.some(({ id, voter }) => voter && connected.has(id)) === true;
  const drain = new Drain(core, admin, { observe, hasTransferTarget });
  const sickDiskTransfer = new SickDiskTransfer(core, { self, disk, memberHealth, admin, observe });
  disk.succession = sickDiskTransfer;
  return { peerRegistry, memberHealth, admin, sickDiskTransfer, drain };
}
