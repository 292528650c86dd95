/** Checks that other machines can connect to an announced address. */
import { isIP } from 'node:net';
import { InvalidInput } from '../errors.ts';

/** IPv4 addresses from 224.0.0.0 on are multicast, reserved or broadcast. */
const MULTICAST_FIRST = 224;
/** A hosts file may have names such as `rack.12`, which URLs do not allow. */
const NAME = /^(?=.*[a-z])[\w.-]+$/i;

/**
 * Whether no other machine can connect to the address, because it is unspecified (`0.0.0.0`, `::`), multicast
 * or invalid. Every spelling of such an address is recognized.
 */
export function isUnreachableAddress(host: string): boolean {
  const normalized = normalizedHost(host);
  // URLs do not allow addresses with a zone, such as `fe80::1%eth0`.
  if (normalized === undefined) return isIP(host) === 0 && !NAME.test(host);
  if (/^\[(?:::|::ffff:0:0|ff[0-9a-f]{2}:.*)\]$/.test(normalized)) return true;
  const [, first] = /^(\d+)\.\d+\.\d+\.\d+$/.exec(normalized) ?? [];
  return first !== undefined && (Number(first) === 0 || Number(first) >= MULTICAST_FIRST);
}

/** Returns `host`, or throws `InvalidInput` if it is unreachable. `instead` suggests a valid value. */
export function requireReachable(field: string, host: string, instead: string): string {
  if (!isUnreachableAddress(host)) return host;
  throw new InvalidInput(
    field,
    host,
    `must be a name or address that other machines can connect to (${instead})`,
  );
}

/** Normalizes the host the way URLs do. Returns undefined for an invalid host. */
function normalizedHost(host: string): string | undefined {
  const url = `http://${host.includes(':') ? `[${host}]` : host}/`;
  return URL.canParse(url) ? new URL(url).hostname : undefined;
}
