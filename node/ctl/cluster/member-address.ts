/**
 * Parses the address of a member: `HOST[:PEERPORT][,redis=N][,cluster=N][,http=N][,admin=N]`. A port that is
 * not given keeps its default offset from the peer port.
 */
import { isIPv6 } from 'node:net';
import { parseInteger } from '../../lib/cli/command-line.ts';
import { InvalidInput } from '../../lib/errors.ts';
import type { Addresses } from '../../src/paxos/configuration.ts';
import { requireReachable } from '../../lib/net/reachable-host.ts';

const ADDRESS_FORM = 'HOST[:PEERPORT][,redis=N][,cluster=N][,http=N][,admin=N]';
export const ADDRESS_HELP =
  `ADDRESS: ${ADDRESS_FORM}\n` +
  'PEERPORT defaults to 7379. The other ports default to offsets from PEERPORT: redis −1000, cluster ' +
  '−2000, http +1000, admin +2000.';

const PEER_PORT = 7_379;
/** The default offsets from the peer port. */
const PORT_OFFSETS = { redis: -1_000, cluster: -2_000, http: 1_000, admin: 2_000 } as const;
const HOST_CHARACTERS_MAX = 253;
const REACHED_AS = 'the --host or --announce-host of that replica';

/** Throws `InvalidInput`. */
export function parseMemberAddress(option: string, text: string): Addresses {
  const [hostAndPort = '', ...settings] = text.split(',');
  const [, bracketed, plain, port] = /^(?:\[([^\]\s]+)\]|([^:[\]\s]+))(?::(\d+))?$/.exec(hostAndPort) ?? [];
  const host = bracketed ?? plain;
  if (isIPv6(hostAndPort))
    throw new InvalidInput(option, text, 'must have an IPv6 address in brackets: [::1]:7379');
  if (host === undefined || host.length > HOST_CHARACTERS_MAX) {
    throw new InvalidInput(option, text, `must be ${ADDRESS_FORM}`);
  }
  requireReachable(`${option} (host)`, host, REACHED_AS);
  const peerPort = port === undefined ? PEER_PORT : parseInteger(`${option} (peer port)`, port, 1, 65_535);
  const named = new Map<string, number>();
  for (const setting of settings) {
    const [, name, value] = /^(redis|cluster|http|admin)=(\d+)$/.exec(setting) ?? [];
    if (name === undefined) throw new InvalidInput(option, text, `must be ${ADDRESS_FORM}`);
    named.set(name, parseInteger(`${option} (${name})`, value, 1, 65_535));
  }
  const portOf = (name: keyof typeof PORT_OFFSETS): number => {
    const given = named.get(name);
    const byDefault = peerPort + PORT_OFFSETS[name];
    if (given === undefined && (byDefault < 1 || byDefault > 65_535)) {
      const rule = `must also name the ${name} port (…,${name}=N), since its default, ${byDefault}, is not a valid port`;
      throw new InvalidInput(option, text, rule);
    }
    return given ?? byDefault;
  };
  return {
    host,
    peerPort,
    redisPort: portOf('redis'),
    clusterPort: portOf('cluster'),
    httpPort: portOf('http'),
    adminPort: portOf('admin'),
  };
}

/** The address of replica `index` of a cluster that `npm start` runs. */
export function localAddress(index: number): Addresses {
  return parseMemberAddress('--address', `127.0.0.1:${PEER_PORT + index}`);
}
