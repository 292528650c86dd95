/**
 * Maps each replica event to the name and level of its log message. `docs/reference/logs.md` lists them, and
 * a test keeps that page up to date.
 */
import type { Level } from '../../lib/logging/level.ts';
import type { NoticeName, ReplicaEvent } from '../events/replica-events.ts';

/**
 * Levels up to `info` are for rare events that matter to operators. Events that clients cause have the level
 * `debug`, and are counted in metrics.
 */
export const LINE_LEVELS = {
  'leader-changed': 'info',
  'leader-lost': 'warn',
  'link-up': 'info',
  'link-down': 'warn',
  'refused-link': 'warn',
  'caught-up': 'info',
  'snapshot-taken': 'info',
  'snapshot-installed': 'info',
  retired: 'error',

  'accept-failed': 'warn',
  'apply-interrupted': 'warn',
  'bootstrap-waits': 'warn',
  'clients-closed': 'info',
  'closing-client': 'info',
  'cluster-role': 'info',
  'contents-checked': 'info',
  'copy-waits': 'warn',
  'replication-resumed': 'info',
  'replication-stopped': 'warn',
  'standby-awaited': 'info',
  'standby-silent': 'warn',
  switchover: 'info',
  'shard-slots': 'info',
  'shard-split': 'info',
  'digests-differ': 'error',
  diverged: 'error',
  'histories-differ': 'error',
  'disk-handover': 'warn',
  'disk-hung': 'warn',
  'disk-resumed': 'info',
  'file-refused': 'warn',
  'file-read-again': 'info',
  'founds-cluster': 'info',
  fresh: 'info',
  'frame-dropped': 'warn',
  halted: 'error',
  'high-water-mark': 'warn',
  'log-cut': 'warn',
  'log-time-agrees': 'info',
  'log-time-ahead': 'warn',
  'log-unreadable': 'warn',
  'mark-failed': 'warn',
  'no-space': 'warn',
  'preallocation-failed': 'warn',
  'retention-ended': 'warn',
  'peer-port-failed': 'warn',
  'peer-reached': 'info',
  'peer-unreachable': 'warn',
  'shard-displaced': 'error',
  'shard-reached': 'info',
  'shard-unreachable': 'warn',
  'shard-messages-lost': 'warn',
  'possible-copy': 'warn',
  'quarantine-ended': 'info',
  'gateway-expired': 'info',
  quarantined: 'warn',
  'read-failed': 'error',
  'request-refused': 'info',
  'script-budget-too-large': 'warn',
  'plaintext-allowed': 'warn',
  'safe-quota-not-enforced': 'warn',
  'data-quota-overridden': 'warn',
  'version-held': 'warn',
  'memory-resized': 'info',
  'memory-low': 'warn',
  'backup-aborted': 'warn',
  'script-log': 'info',
  'script-too-large': 'warn',
  'sentinel-event': 'info',
  'shutting-down': 'info',
  'snapshot-dropped': 'warn',
  'snapshot-given-up': 'warn',
  started: 'info',
  stranger: 'warn',
  tls: 'info',
  'traces-lost': 'warn',
  'traces-variable-refused': 'warn',
  'writes-refused': 'warn',
  'writes-resumed': 'info',

  'refused-access': 'debug',
  'client-opened': 'debug',
  'client-closed': 'debug',
  'client-cut': 'debug',
  'refused-for-limit': 'debug',
  'sharding-refusals': 'debug',
  'dropped-for-disk': 'debug',

  sent: 'trace',
  received: 'trace',
  'round-done': 'trace',
  'log-synced': 'trace',
  'read-round-done': 'trace',
  'peer-round-trip': 'trace',
  applied: 'trace',
  'command-done': 'trace',
} as const satisfies Readonly<Record<string, Level> & Record<NoticeName, Level>>;

export type LineName = keyof typeof LINE_LEVELS;

/** The event names by kind. For two kinds, the name also depends on the event's fields. */
export const LINE_NAMES = {
  sent: 'sent',
  received: 'received',
  roundDone: 'round-done',
  logSynced: 'log-synced',
  readRoundDone: 'read-round-done',
  peerRoundTrip: 'peer-round-trip',
  linkUp: 'link-up',
  linkDown: 'link-down',
  refusedLink: 'refused-link',
  applied: 'applied',
  caughtUp: 'caught-up',
  snapshotTaken: 'snapshot-taken',
  snapshotInstalled: 'snapshot-installed',
  refusedAccess: 'refused-access',
  clientOpened: 'client-opened',
  clientClosed: 'client-closed',
  clientCut: 'client-cut',
  shardingRefusals: 'sharding-refusals',
  refusedForLimit: 'refused-for-limit',
  droppedForDisk: 'dropped-for-disk',
  commandDone: 'command-done',
  retired: 'retired',
} as const satisfies Readonly<Record<Exclude<ReplicaEvent['kind'], 'leaderChanged' | 'notice'>, LineName>>;

export function lineNameOf(event: ReplicaEvent): LineName {
  if (event.kind === 'notice') return event.name;
  if (event.kind === 'leaderChanged') return event.leader === undefined ? 'leader-lost' : 'leader-changed';
  return LINE_NAMES[event.kind];
}
