/** Network addresses in the forms that work with both IPv4 and IPv6. */

/** As the address of a listener, this means all IPv6 and IPv4 addresses. */
export const ALL_ADDRESSES = '::';

/**
 * Returns the host to pass to `listen`. Without a host, Node.js listens on all addresses of both families,
 * and falls back to IPv4 if the kernel lacks IPv6. With an explicit `::`, it would fail there.
 */
export function hostToBind(host: string): string | undefined {
  return host === ALL_ADDRESSES ? undefined : host;
}

/** Puts an IPv6 address in brackets, as URLs and command-line options require. */
export function hostAndPort(host: string, port: number): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/**
 * A listener on all addresses sees the IPv4 address `10.0.0.1` as `::ffff:10.0.0.1`. This removes the prefix.
 */
export function unmappedAddress(address: string): string {
  return address.replace(/^::ffff:(?=\d+\.)/, '');
}

/** Returns the address of the other end of a connection, for messages. */
export function remoteHostOf({ remoteAddress }: { readonly remoteAddress?: string | undefined }): string {
  return remoteAddress === undefined ? 'an unknown address' : unmappedAddress(remoteAddress);
}

export function isLoopback(host: string): boolean {
  return /^(?:127(?:\.\d+){1,3}|::1|localhost\.?)$/i.test(host);
}
