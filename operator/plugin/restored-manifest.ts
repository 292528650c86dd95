/** The manifest of a new cluster that gets the data of another one. */
import { parseRestoreClock } from '../../node/lib/admin-api/archive-status.ts';
import { refused } from '../../node/lib/cli/failure.ts';
import { InvalidInput } from '../../node/lib/errors.ts';
import { AWAIT_RESTORE_ANNOTATION } from '../src/resource/annotations.ts';
import type { PaxosCluster } from '../src/resource/paxos-cluster.ts';
import { API_VERSION, KIND } from '../src/resource/release.ts';
import { ownBackupOf } from '../src/resource/status/shards.ts';

/** A cluster, or its manifest without defaults. */
export interface Origin {
  readonly metadata: { readonly name: string };
  readonly spec?: Partial<PaxosCluster['spec']>;
  readonly status?: PaxosCluster['status'];
}

export interface RestoreRequest {
  readonly name: string;
  readonly origin: Origin | undefined;
  /** Replaces the number of shards of the origin. */
  readonly shards?: number | undefined;
  readonly fromFile: boolean;
  readonly time: string | undefined;
  /** The clock by which `time` is meant, and shards are aligned. */
  readonly clock?: string | undefined;
  /** The name of a backup in the archive. */
  readonly backup: string | undefined;
  /** Selects a cluster in the archive. */
  readonly clusterId: string | undefined;
  readonly tlsSecret: string | undefined;
}

/**
 * Two clusters must not share an archive, a standby or an external address, and the new cluster must start
 * running.
 */
const NOT_COPIED = new Set([
  'backup',
  'bootstrap',
  'standby',
  'service',
  'readService',
  'writeService',
  'gateway',
  'paused',
  'hibernated',
]);
const TIME = /^\d{4}-\d\d-(\d\d)T\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)$/;

/** Throws `InvalidInput` and `CommandFailure`. */
export function restoredManifest(request: RestoreRequest, nowMs: number): object {
  const { name, origin, shards, fromFile } = request;
  const whole = origin?.spec?.shardOf?.name;
  if (whole !== undefined)
    throw refused(
      `${origin?.metadata.name} is only one shard of ${whole}, and all shards are restored together`,
      `use --from ${whole}, or its manifest`,
    );
  const copied = Object.fromEntries(
    Object.entries(origin?.spec ?? {}).filter(([field]) => !NOT_COPIED.has(field)),
  );
  return {
    apiVersion: API_VERSION,
    kind: KIND,
    metadata: fromFile ? { name, annotations: { [AWAIT_RESTORE_ANNOTATION]: 'yes' } } : { name },
    spec: {
      ...copied,
      ...(shards !== undefined && { shards }),
      ...storageOf(request),
      ...bindingsOf(request),
      ...tlsOf(request),
      ...(fromFile ? {} : { bootstrap: { recovery: recoveryOf(request, nowMs) } }),
    },
  };
}

/** The volumes of the original may have grown beyond its spec. */
function storageOf({ origin }: RestoreRequest): object {
  const size = origin?.status?.storage?.size;
  return size === undefined ? {} : { storage: { ...origin?.spec?.storage, size } };
}

/** A tool that copies the bindings must not replace those of the original. */
function bindingsOf({ name, origin }: RestoreRequest): object {
  const { externalService: _, ...gateway } = origin?.spec?.gateway ?? {};
  const users = origin?.spec?.users?.map((user) => {
    const { binding: __, ...kept } = user;
    return kept;
  });
  // Their certificate names the original. Without `spec.gateway`, the operator asks for another one.
  const isUsable =
    !('tlsSecretName' in gateway) || gateway.enabled === false || origin?.metadata.name === name;
  return { ...(origin?.spec?.gateway && isUsable && { gateway }), ...(users && { users }) };
}

function tlsOf({ name, origin, tlsSecret }: RestoreRequest): object {
  const { certManager: _, managed: __, ...tls } = origin?.spec?.tls ?? {};
  if (tlsSecret !== undefined) return { tls: { ...tls, secretName: tlsSecret } };
  if (tls.secretName === undefined || origin?.metadata.name === name) return {};
  const ofShards =
    origin?.spec?.shards === undefined
      ? ''
      : `, ${name}-shards.NAMESPACE.svc, and *.${name}-sN-peers.NAMESPACE.svc for each further shard`;
  throw refused(
    `the certificate in the Secret ${tls.secretName} is for the pods of ${origin?.metadata.name}`,
    `add --tls-secret with a Secret whose certificate names *.${name}-peers.NAMESPACE.svc${ofShards}`,
  );
}

function recoveryOf(
  { origin, time, clock: clockName, backup, clusterId: otherId }: RestoreRequest,
  nowMs: number,
): object {
  const source = origin?.spec?.backup?.destination;
  if (source === undefined)
    throw refused(
      `${origin?.metadata.name} has no spec.backup, so it has no archive`,
      'add --file with a backup',
    );
  const clusterId = otherId ?? origin?.status?.clusterId;
  const clock = parseRestoreClock(clockName);
  const recovery = { source, clusterId, ...(clock !== undefined && { clock }) };
  if (time === undefined) return { ...recovery, backup };
  // Date silently converts February 30 to a day in March.
  if (
    Number(TIME.exec(time)?.[1]) !== new Date(time.slice(0, 10)).getUTCDate() ||
    Number.isNaN(Date.parse(time))
  )
    throw new InvalidInput(
      '--time',
      time,
      'must be a timestamp with a time zone, such as 2026-03-01T14:30:00Z',
    );
  // The cluster's clock, which the status uses, can be ahead of a wall clock.
  if (clock !== 'cluster' && Date.parse(time) > nowMs)
    throw new InvalidInput('--time', time, 'must be in the past');
  const { restorableFrom: from, gaps = 0 } = ownBackupOf(origin?.status ?? {}) ?? {};
  const isComparable = otherId === undefined && gaps === 0 && clock !== 'archiver';
  if (isComparable && from !== undefined && Date.parse(time) < Date.parse(from))
    throw new InvalidInput('--time', time, `must not be before ${from}, where the archive begins`);
  return { ...recovery, time };
}
