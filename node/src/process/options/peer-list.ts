/** Parses the addresses of peers, from `--peers` or from a list in the data directory. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { parseInteger } from '../../../lib/cli/command-line.ts';
import { readAddressFile } from '../../../lib/config-files/address-list.ts';
import { InvalidInput } from '../../../lib/errors.ts';
import type { PeerAddress } from '../../../lib/net/peer-address.ts';
import { requireReachable } from '../../../lib/net/reachable-host.ts';
import { HOST_AND_PORT, requireHost } from './address-options.ts';

export function parsePeer(option: string, text: string, defaultPort: number): PeerAddress {
  const [, bracketed, plain, port] = HOST_AND_PORT.exec(text) ?? [];
  const host = bracketed ?? plain;
  if (host === undefined) throw new InvalidInput(option, text, 'must be a list of HOST or HOST:PORT');
  return Object.freeze({
    host: requireReachable(
      `${option} (host)`,
      requireHost(`${option} (host)`, host),
      'the --host of that replica',
    ),
    peerPort: port === undefined ? defaultPort : parseInteger(`${option} (port of ${host})`, port, 1, 65_535),
  });
}

/** Returns the addresses in a file of the data directory, if it exists. Throws `InvalidInput`. */
export function readStoredPeers({ directory, addresses }: StoredPeersOptions, name: string): PeerAddress[] {
  const file = join(directory, name);
  if (!existsSync(file)) return [];
  return readAddressFile(file, file).map((text) => parsePeer(file, text, addresses.peerPort));
}

export interface StoredPeersOptions {
  readonly directory: string;
  /** The replica's own peer port is the default port. */
  readonly addresses: PeerAddress;
}
