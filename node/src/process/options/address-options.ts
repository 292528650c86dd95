/** Parses the hosts and addresses in the options of replicas and gateways. */
import { parseInteger } from '../../../lib/cli/command-line.ts';
import { InvalidInput } from '../../../lib/errors.ts';
import { requireReachable } from '../../../lib/net/reachable-host.ts';
import type { Endpoint } from '../../servers/sentinel/named-master.ts';

/** The maximum length of a DNS name. */
const HOST_CHARACTERS_MAX = 253;
/** An IPv6 address is in brackets, to separate it from the port. */
export const HOST_AND_PORT = /^(?:\[([^\]\s]+)\]|([^:[\]\s]+))(?::(.*))?$/;

export function endpointOf(option: string, text: string, defaultPort: number): Endpoint {
  const [, bracketed, plain, port] = HOST_AND_PORT.exec(text) ?? [];
  const host = bracketed ?? plain;
  if (host === undefined) throw new InvalidInput(option, text, 'must be HOST or HOST:PORT');
  return {
    host: requireReachable(option, requireHost(option, host), 'the one that clients connect to'),
    port: port === undefined ? defaultPort : parseInteger(`${option} (port)`, port, 1, 65_535),
  };
}

export function requireHost(option: string, host: string | undefined): string {
  if (host === undefined || !/^[^\s,/[\]]+$/.test(host) || host.length > HOST_CHARACTERS_MAX) {
    throw new InvalidInput(
      option,
      host,
      `must be a host name or address of at most ${HOST_CHARACTERS_MAX} characters`,
    );
  }
  return host;
}
