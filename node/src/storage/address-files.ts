/**
 * The lists of peer addresses in a data directory, with one address on each line. They tell a copy of the
 * directory whom to wait for.
 */
import { existsSync, readdirSync } from 'node:fs';
import { type PeerAddress, peerText } from '../../lib/net/peer-address.ts';
import { isOutOfSpace } from './failures.ts';
import { segmentNumber } from './segments/segment.ts';
import { replaceSmallFile, smallFileText } from './small-file.ts';

/** All replicas of the cluster, as a supervisor names them to a replica that has no `--peers`. */
export const PEERS_NAME = 'peers';
/** The addresses whose last member was removed. The replica maintains this file. */
export const VACATED_NAME = 'vacated-addresses';

/** Replaces the file atomically, unless it is up to date. Throws the system's error. */
export function writeAddressFile(directory: string, name: string, addresses: readonly PeerAddress[]): void {
  replaceSmallFile(directory, name, addresses.map((address) => `${peerText(address)}\n`).join(''));
}

/**
 * Names all replicas to the one that is about to start in `directory`. A directory without a log is no copy,
 * and stays as it is. Returns a warning if the disk is full, since the replica must start nevertheless.
 */
export function namePeers(directory: string, peers: readonly PeerAddress[]): string | undefined {
  if (!existsSync(directory) || !readdirSync(directory).some((name) => segmentNumber(name) !== undefined))
    return undefined;
  try {
    writeAddressFile(directory, PEERS_NAME, peers);
    return undefined;
  } catch (error) {
    if (!(error instanceof Error && isOutOfSpace(error))) throw error;
    return `Cannot list the peers in ${directory}: ${error.message}. If the directory is an old copy, its replica does not wait for all of them.`;
  }
}

/** Returns the addresses that the replica in `directory` has not recorded as vacated. */
export function withoutVacated(directory: string, addresses: readonly PeerAddress[]): PeerAddress[] {
  const vacated = smallFileText(directory, VACATED_NAME).split('\n');
  return addresses.filter((address) => !vacated.includes(peerText(address)));
}
