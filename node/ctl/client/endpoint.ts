/** Parses the endpoints that users give, and derives endpoints from the addresses of members. */
import { isIPv6 } from 'node:net';
import { parseInteger } from '../../lib/cli/command-line.ts';
import { InvalidInput } from '../../lib/errors.ts';
import type { Addresses } from '../../src/paxos/configuration.ts';
import { hostAndPort } from '../../lib/addresses.ts';

/** An endpoint is the origin of a URL, such as `http://127.0.0.1:9379`. */
export type Endpoint = string;

/** A cluster has at most this many members. */
const ENDPOINTS_MAX = 64;

/** The default admin port. */
const ADMIN_PORT = 9_379;

/**
 * Parses a list separated by commas or spaces, such as `http://127.0.0.1:9379,10.0.0.2`. The default port is
 * the admin port rather than 80 or 443, so that the secret is not sent to another program. Throws
 * `InvalidInput`.
 */
export function parseEndpoints(field: string, list: string, scheme: 'http' | 'https' = 'http'): Endpoint[] {
  const texts = list.trim().split(/\s*,\s*|\s+/);
  if (texts.length > ENDPOINTS_MAX) {
    throw new InvalidInput(field, list.slice(0, 100), `must name at most ${ENDPOINTS_MAX} endpoints`);
  }
  return [...new Set(texts.map((text) => parseEndpoint(field, text, scheme)))];
}

function parseEndpoint(field: string, text: string, defaultScheme: string): Endpoint {
  const refuse = (reason: string): never => {
    throw new InvalidInput(
      field,
      text.replace(/\/\/.*@/, '//…@'),
      `must name endpoints such as http://127.0.0.1:${ADMIN_PORT}${reason}`,
    );
  };
  const [, scheme = defaultScheme, authority = '', rest = ''] =
    /^(?:([^:/?#]+):\/\/)?([^/?#]*)(.*)$/s.exec(text) ?? [];
  if (!/^https?$/i.test(scheme)) refuse(', with http:// or https://');
  if (authority.includes('@')) refuse(', without a user: pass secrets as files');
  if (!/^\/*$/.test(rest)) refuse(', without a path');
  const { host, port = String(ADMIN_PORT) } = splitAuthority(authority, refuse);
  const url = URL.parse(`${scheme}://${host}`);
  if (url === null || url.hostname === '') return refuse('');
  return `${url.protocol}//${url.hostname}:${parseInteger(`${field} (port of ${host})`, port, 1, 65_535)}`;
}

/** An IPv6 host is returned in brackets, as in a URL. */
function splitAuthority(
  authority: string,
  refuse: (reason: string) => never,
): { readonly host: string; readonly port?: string | undefined } {
  const [, host = '', port] = /^(\[[^\]]*\]|[^:]*)(?::(.*))?$/s.exec(authority) ?? [];
  if (!isIPv6(authority)) return host === '' ? refuse('') : { host, port };
  // The last part may be meant as a port.
  const colon = authority.lastIndexOf(':');
  const shorter = authority.slice(0, colon);
  if (isIPv6(shorter)) refuse(`: is it [${authority}] or [${shorter}]:${authority.slice(colon + 1)}?`);
  return { host: `[${authority}]` };
}

/** Returns the endpoint of a member's port, with the same scheme as `like`. */
export function endpointOf(like: Endpoint, { host }: Pick<Addresses, 'host'>, port: number): Endpoint {
  const scheme = like.slice(0, like.indexOf(':'));
  return `${scheme}://${hostAndPort(host, port)}`;
}

export function isSameEndpoint(left: Endpoint, right: Endpoint): boolean {
  return withoutAlias(left) === withoutAlias(right);
}

function withoutAlias(endpoint: Endpoint): string {
  return endpoint.replace('//localhost:', '//127.0.0.1:');
}

export function without(endpoints: readonly Endpoint[], excluded: readonly Endpoint[]): Endpoint[] {
  return endpoints.filter((endpoint) => !excluded.some((other) => isSameEndpoint(other, endpoint)));
}
