/**
 * Divides the open file limit. The log, the peers and the admin port each have their own share, so that
 * clients that leak connections can block only other clients.
 */
import { InvalidInput } from '../../../lib/errors.ts';
import { PENDING_CONNECTIONS_MAX } from '../../link/peer-server.ts';

/** Descriptors for the runtime, the log, snapshots and ports. This is the measured 45 plus a margin. */
const OWN_MIN = 64;
/** Four connections for each of sixteen members: consensus, bulk, and pulses in both directions. */
const LINKS_MIN = 64;
/**
 * Peer connections before the handshake, and connections to the admin port, each get a sixteenth of the
 * limit, but at least this.
 */
const UNAUTHENTICATED_MIN = 32;
const ADMIN_MIN = 32;
const ADMIN_MAX = 1_024;
const SHARE = 16;
const CLIENTS_MIN = 32;

/** A replica does not start with a lower limit. */
export const DESCRIPTORS_MIN = OWN_MIN + LINKS_MIN + UNAUTHENTICATED_MIN + ADMIN_MIN + CLIENTS_MIN;

export interface DescriptorShares {
  /** Connections of the Redis, cluster and HTTP ports together. */
  readonly clients: number;
  /** Connections of the admin port. */
  readonly admin: number;
  /** Connections of the peer port without a hello. */
  readonly unauthenticated: number;
  /** The log message for startup. */
  readonly text: string;
}

/** Throws `InvalidInput` when too few are left for clients. */
export function shareDescriptors(limit: number): DescriptorShares {
  if (limit < DESCRIPTORS_MIN) {
    const rule = `must be at least ${DESCRIPTORS_MIN} for the log, the other replicas, the admin port and some clients`;
    throw new InvalidInput('the limit of open files (ulimit -n, LimitNOFILE=)', limit, rule);
  }
  const share = Math.floor(limit / SHARE);
  const unauthenticated = Math.min(PENDING_CONNECTIONS_MAX, Math.max(UNAUTHENTICATED_MIN, share));
  const admin = Math.min(ADMIN_MAX, Math.max(ADMIN_MIN, share));
  const clients = limit - OWN_MIN - LINKS_MIN - unauthenticated - admin;
  const text = `at most ${clients} client connections, because of the limit of ${limit} open files (ulimit -n, LimitNOFILE=)`;
  return { clients, admin, unauthenticated, text };
}
