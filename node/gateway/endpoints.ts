/** Lists of Redis addresses, from an option or from a file. */
import { existsSync } from 'node:fs';
import { counted } from '../lib/counted.ts';
import { InvalidInput } from '../lib/errors.ts';
import { readAddressFile, splitAddresses } from '../lib/config-files/address-list.ts';
import { FileReloader, type Report } from '../lib/config-files/file-reloader.ts';
import { endpointOf } from '../src/process/options/address-options.ts';
import type { Endpoint } from '../src/servers/sentinel/named-master.ts';

export const REDIS_PORT = 6379;
/** The file may be written when a switchover has begun, and requests wait until it is read. */
const POLL_INTERVAL_MS = 150;

/** `listen` is the gateway's own address. Throws `InvalidInput`. */
export function parseEndpoints(option: string, list: string, listen: Endpoint): Endpoint[] {
  return endpointsOf(option, splitAddresses(list), listen);
}

function endpointsOf(option: string, addresses: readonly string[], listen: Endpoint): Endpoint[] {
  const endpoints = addresses.map((text) => endpointOf(option, text, REDIS_PORT));
  if (endpoints.some(({ host, port }) => host === listen.host && port === listen.port))
    throw new InvalidInput(
      option,
      addresses.join(),
      "must not include the gateway's own address; choose another --port",
    );
  return endpoints;
}

/** A file that is missing or empty lists no endpoints. Throws `InvalidInput`. */
export function watchEndpoints(
  option: string,
  file: string,
  listen: Endpoint,
  report: Report,
): FileReloader<Endpoint[]> {
  return new FileReloader({
    names: [file],
    read: () => (existsSync(file) ? endpointsOf(option, readAddressFile(option, file), listen) : []),
    describe: ({ length }) => counted(length, 'endpoint'),
    report: (text, isValid) => report(`${option} ${text}`, isValid),
    pollIntervalMs: POLL_INTERVAL_MS,
  });
}
