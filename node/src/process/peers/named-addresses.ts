/** Tells a quarantined replica which addresses are named, and how to find out what runs there. */
import { type PeerAddress, peerText, samePeer } from '../../../lib/net/peer-address.ts';
import type { Hello } from '../../link/hello.ts';
import type { WebSocketLinks } from '../../link/websocket-links.ts';
import type { NamedPeersOptions, Occupant } from '../../replica/health/named-peers.ts';
import { PEERS_NAME } from '../../storage/address-files.ts';
import type { Options } from '../options/options.ts';
import { readStoredPeers } from '../options/peer-list.ts';
import type { IdentityGuard } from './identity-guard.ts';
import type { VacatedAddresses } from './vacated-addresses.ts';

export interface NamedAddressesParts {
  readonly links: Pick<WebSocketLinks, 'probe' | 'myHello'>;
  readonly guard: Pick<IdentityGuard, 'onRefused'>;
  readonly vacated: Pick<VacatedAddresses, 'has'>;
}

/** Throws `InvalidInput` if the supervisor's list in the data directory is malformed. */
export function namedAddresses(
  options: Pick<Options, 'directory' | 'addresses' | 'peers' | 'join'>,
  { links, guard, vacated }: NamedAddressesParts,
): NamedPeersOptions {
  const named = options.join ? readStoredPeers(options, PEERS_NAME) : options.peers;
  const occupantOf = (address: PeerAddress, reply: Hello): Occupant => {
    const { cluster, sender } = links.myHello('probe', undefined);
    if (reply.cluster !== cluster || !reply.bootstrapped || reply.sender === sender) return 'unrelated';
    // That peer will never dial this replica.
    if (reply.objection === 'removed')
      guard.onRefused('removed', `the peer at ${peerText(address)} reports that this replica was removed`);
    return reply.sender;
  };
  return {
    addresses: named.filter((address) => !samePeer(address, options.addresses)),
    // The operator's list is up to date, so an address in it may be in use again. `npm start` omits these.
    isVacated: (address) => !options.join && vacated.has(address),
    probe: (address, done) =>
      links.probe(address.host, address.peerPort, (_error, reply) =>
        done(reply && occupantOf(address, reply)),
      ),
  };
}
