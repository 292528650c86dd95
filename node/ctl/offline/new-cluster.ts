/** The identity and the members of a cluster that is created from the data of another. */
import { randomBytes, randomInt } from 'node:crypto';
import path from 'node:path';
import { hostAndPort } from '../../lib/addresses.ts';
import type { OptionSpec } from '../../lib/cli/command-line.ts';
import { refused } from '../../lib/cli/failure.ts';
import type { Column, Row } from '../../lib/cli/output.ts';
import { InvalidInput } from '../../lib/errors.ts';
import { replicaText } from '../../src/paxos/ballot.ts';
import type { ActiveConfiguration, Addresses, Configuration, Member } from '../../src/paxos/configuration.ts';
import { localAddress, parseMemberAddress } from '../cluster/member-address.ts';

const CLUSTER_ID_BYTES = 16;
const REPLICA_ID_MAX = 2 ** 48 - 1;

export const DIRECTORY_OPTIONS: readonly OptionSpec[] = [
  {
    name: 'dir',
    value: 'DIR',
    help: 'directory of a new replica (repeatable)',
    repeatable: true,
  },
  {
    name: 'address',
    value: 'ADDRESS',
    help: 'address for each --dir, as for member add (default: the addresses that npm start uses)',
    repeatable: true,
  },
  { name: 'if-empty', help: 'succeed without a change if the directories already hold replicas' },
];

export const MEMBER_COLUMNS: readonly Column[] = [
  { field: 'directory' },
  { field: 'replica' },
  { field: 'host' },
  { field: 'peerPort', heading: 'PEER PORT' },
];

export function memberRows(directories: readonly string[], members: readonly Member[]): Row[] {
  return members.map(({ id, addresses: { host, peerPort } }, index) => ({
    directory: directories[index],
    replica: replicaText(id),
    host,
    peerPort,
  }));
}

/** One address for each directory; by default those of `npm start`. Throws `InvalidInput`. */
export function memberAddresses(directories: readonly string[], texts: readonly string[]): Addresses[] {
  if (directories.length === 0)
    throw new InvalidInput('--dir', undefined, 'must be given, once for each replica');
  if (new Set(directories.map((directory) => path.resolve(directory))).size < directories.length) {
    throw new InvalidInput('--dir', directories, 'must name each directory once');
  }
  if (texts.length === 0) return directories.map((_, index) => localAddress(index));
  if (texts.length !== directories.length) {
    throw new InvalidInput(
      '--address',
      texts,
      `must be given once for each of ${directories.length} directories`,
    );
  }
  const addresses = texts.map((text) => parseMemberAddress('--address', text));
  const places = new Map<string, string>();
  for (const [index, { host, ...ports }] of addresses.entries()) {
    for (const port of Object.values(ports)) {
      const place = hostAndPort(host, port);
      const other = places.get(place);
      if (other !== undefined) {
        const text = texts[index] ?? '';
        throw new InvalidInput('--address', text, `must not use ${place}, which ${other} already uses`);
      }
      places.set(place, texts[index] ?? '');
    }
  }
  return addresses;
}

/** Keeps alpha, which never changes. */
export function bootstrapConfiguration(
  active: ActiveConfiguration | undefined,
  members: readonly Member[],
): Configuration {
  const before = active?.configuration;
  if (before === undefined)
    throw refused('the data has no configuration, so it does not come from a cluster');
  return { ...before, members };
}

export function newVoter(addresses: Addresses): Member {
  return { id: randomInt(1, REPLICA_ID_MAX), voter: true, addresses };
}

export function newClusterId(): string {
  return randomBytes(CLUSTER_ID_BYTES).toString('hex');
}
