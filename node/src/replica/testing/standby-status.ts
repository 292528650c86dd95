import type { FollowingStatus, Handover, ReplicationStatus } from '../../../lib/admin-api/replication.ts';

export const FOLLOWING: FollowingStatus = {
  primary: 'east',
  slot: 20,
  checksum: 1,
  digest: '0123456789abcdef',
  verifiedSlot: 18,
  primarySlot: 23,
  completeThroughMs: 99_700,
  lagMs: 300,
};

/** It began 2 s before `STANDBY_STATUS` was read. */
export const GIVEN: Handover = {
  number: 1,
  from: 'east',
  to: 'west',
  phase: 'given',
  split: null,
  openedAtMs: 98_000,
  reason: null,
};

/** The status of a healthy standby. */
export const STANDBY_STATUS: ReplicationStatus = {
  cluster: 'west',
  role: 'standby',
  lineage: 'east',
  term: { promotions: 0, handover: 0 },
  version: 5,
  timeMs: 100_000,
  peerEndpoints: [],
  following: FOLLOWING,
  problem: null,
  handover: null,
  declined: 0,
  ownership: null,
  target: null,
  taken: null,
  promotion: null,
};
