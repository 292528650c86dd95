/**
 * Protects the HTTP servers of all programs from web pages. A browser sends a page's requests to any host that
 * its user can reach. The page could change state with a form or a WebSocket (CSRF), or read data through a
 * host name that its owner points at this machine (DNS rebinding). Browsers mark the first kind with headers
 * that a page cannot set, and the second kind has a foreign name in its Host header.
 */
import type { IncomingHttpHeaders } from 'node:http';
import { isIP } from 'node:net';
import { isLoopback, unmappedAddress } from '../addresses.ts';

export interface BrowserRequest {
  readonly method?: string | undefined;
  /** The target as it appears in the request line. */
  readonly url?: string | undefined;
  readonly headers: IncomingHttpHeaders;
  readonly socket?: { readonly localAddress?: string | undefined };
}

export interface BrowserTerms {
  /** The names under which this server is known. */
  readonly ownHosts: readonly string[];
  /** Whether the port serves requests without credentials. Credentials already prevent DNS rebinding. */
  readonly isOpen: boolean;
  /** Targets that are served regardless of the Host header. */
  readonly nameless?: ReadonlySet<string>;
  /** Targets that change state on a GET, which any image on a page can trigger. */
  readonly changingReads?: RegExp;
}

export interface BrowserRefusal {
  readonly status: 403;
  readonly name: 'foreign-page' | 'foreign-name';
  readonly title: string;
  readonly detail: string;
}

const READS: readonly string[] = ['GET', 'HEAD', 'OPTIONS'];

/** The values of Sec-Fetch-Site for same-origin requests, and for URLs that the user has typed. */
const OWN_SITES: readonly unknown[] = [undefined, 'same-origin', 'none'];

/**
 * These suffixes do not exist in public DNS. They name this machine, a Kubernetes cluster, the local link or
 * a private network.
 */
const PRIVATE_ENDS: readonly string[] = ['.localhost', '.svc', '.local', '.internal'];

/**
 * A top-level domain consists of letters, or is internationalized. Other names, such as `kv.team-1` in
 * Kubernetes and `kv.shop_default` in Compose, cannot be registered. Neither can an IPv4 address.
 */
const PUBLIC_END = /\.(?:[a-z]+|xn--[^.]*|)$/;

/** The name of a pod, whose cluster also resolves `SERVICE.NAMESPACE` and all names in its domain. */
const POD_NAME = /^[^.]+\.[^.]+(?<namespace>\.[^.]+)(?<domain>\.svc(?:\..+)?)$/;

/** `host`, `host:port`, `[address]` or `[address]:port`. */
const HOST_HEADER = /^(?:\[(?<address>[^\]]*)\]|(?<name>[^:]*))(?::\d*)?$/;

/** Returns the reason for rejecting a request, or undefined if it is allowed. */
export function refusedBrowser(
  { method = 'GET', url = '', headers, socket }: BrowserRequest,
  { ownHosts, isOpen, nameless, changingReads }: BrowserTerms,
): BrowserRefusal | undefined {
  // The same-origin policy hides the response to a read from the page, but does not cover WebSockets.
  const isHarmless = READS.includes(method) && headers.upgrade === undefined && !changingReads?.test(url);
  const rule = isHarmless ? undefined : brokenOriginRule(headers);
  if (rule !== undefined) {
    const detail = `cross-origin requests cannot make changes or open a WebSocket: ${rule}`;
    return { status: 403, name: 'foreign-page', title: 'Cross-origin request', detail };
  }
  const { host } = headers;
  // Browsers always send a Host header.
  if (!isOpen || host === undefined || nameless?.has(url)) return undefined;
  if (isOwnName(host, ownHosts, socket)) return undefined;
  const own = [...new Set(ownHosts)].map((name) => `${JSON.stringify(name)}, `).join('');
  const detail =
    `on a port that needs no password or secret, the Host header must be ${own}an IP address, a name without ` +
    `a dot, or a name that ends in .localhost, .svc, .local or .internal: it is ${JSON.stringify(host)}`;
  return { status: 403, name: 'foreign-name', title: 'Host not allowed', detail };
}

/** Returns undefined if the request comes from a page of this port, or from no page at all. */
function brokenOriginRule({ origin, host, 'sec-fetch-site': site }: IncomingHttpHeaders): string | undefined {
  if (!OWN_SITES.includes(site))
    return `Sec-Fetch-Site must be same-origin or none: it is ${JSON.stringify(site)}`;
  if (origin === undefined || isOfHost(origin, host)) return undefined;
  const here = host === undefined ? 'absent' : JSON.stringify(host);
  return `Origin must match the Host header, ${here}: it is ${JSON.stringify(origin)}`;
}

/** Either header may leave out the port that the scheme implies. */
function isOfHost(origin: string, host: string | undefined): boolean {
  const page = URL.parse(origin);
  if (page === null || page.host === '' || host === undefined) return false;
  return URL.parse(`${page.protocol}//${host}`)?.host === page.host;
}

/** Whether the name in the header is the server's own, or can't belong to a host on the internet. */
function isOwnName(header: string, ownHosts: readonly string[], socket: BrowserRequest['socket']): boolean {
  const { address, name } = HOST_HEADER.exec(header)?.groups ?? {};
  if (address !== undefined) return isIP(address) === 6;
  if (name === undefined) return false;
  const given = normalized(name);
  if (!PUBLIC_END.test(given) || PRIVATE_ENDS.some((end) => given.endsWith(end))) return true;
  return ownHosts.map(normalized).some((own) => {
    const { namespace, domain } = POD_NAME.exec(own)?.groups ?? {};
    if (given === own || (domain !== undefined && given.endsWith(domain))) return true;
    if (namespace === undefined || !given.endsWith(namespace)) return false;
    // A namespace such as `dev` is also a top-level domain. A browser reaches a pod through a forwarded port,
    // which ends at loopback, whereas a Service leads to the pod's address.
    return !isLoopback(unmappedAddress(socket?.localAddress ?? ''));
  });
}

/** Neither case nor a trailing dot changes the meaning of a host name. */
function normalized(name: string): string {
  return (name.endsWith('.') ? name.slice(0, -1) : name).toLowerCase();
}
