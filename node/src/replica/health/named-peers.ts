/**
 * Finds out which replicas run at the addresses that `--peers`, `npm start` or the operator names. A copy may
 * be older than the changes that made them members, so its configuration cannot tell.
 */
import { type PeerAddress, peerText } from '../../../lib/net/peer-address.ts';
import type { ReplicaId } from '../../paxos/ballot.ts';
import type { NamedPeer } from '../../paxos/message.ts';

/** A peer that starts is noticed about as soon as it could have dialled this replica. */
const PROBE_PAUSE_MS = 500;

/** `unrelated` is an empty replica, one of another cluster, or this replica itself. */
export type Occupant = ReplicaId | 'unrelated';

export interface NamedPeersOptions {
  readonly addresses: readonly PeerAddress[];
  /** True if the last member that had this address was removed. Nothing has to answer there. */
  readonly isVacated: (address: PeerAddress) => boolean;
  /** Calls `done` with undefined if no replica answers. */
  readonly probe: (address: PeerAddress, done: (occupant: Occupant | undefined) => void) => void;
}

interface Place {
  readonly address: PeerAddress;
  /** The last answer. */
  occupant: Occupant | undefined;
  /** Infinity while a probe is in flight. */
  probeAtMs: number;
}

export class NamedPeers {
  readonly #options: NamedPeersOptions;
  readonly #places: readonly Place[];

  constructor(options: NamedPeersOptions) {
    this.#options = options;
    this.#places = options.addresses.map((address) => ({ address, occupant: undefined, probeAtMs: 0 }));
  }

  /** The addresses at which a replica of this cluster runs or may run. */
  get all(): NamedPeer[] {
    return this.#places.flatMap(({ address, occupant }) =>
      occupant === 'unrelated' || (occupant === undefined && this.#options.isVacated(address))
        ? []
        : [{ address: peerText(address), replica: occupant }],
    );
  }

  /** Probes the addresses that are due. An answer changes if a replica returns with an empty disk. */
  probe(nowMs: number): void {
    for (const place of this.#places) {
      if (nowMs < place.probeAtMs) continue;
      place.probeAtMs = Number.POSITIVE_INFINITY;
      this.#options.probe(place.address, (occupant) => {
        place.occupant = occupant ?? place.occupant;
        place.probeAtMs = nowMs + PROBE_PAUSE_MS;
      });
    }
  }
}
