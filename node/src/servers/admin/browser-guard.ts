/**
 * Protects the admin port from malicious web pages. Such a page could change state with a request that a form
 * can send (CSRF), or read data through a host name that its owner points at this machine (DNS rebinding). If
 * a cluster secret is configured, it already prevents DNS rebinding.
 */
import type { IncomingHttpHeaders } from 'node:http';
import { isIP } from 'node:net';
import { crossSiteProblem } from '../http/transport/cross-origin.ts';
import type { Problem } from '../http/transport/problem.ts';

export interface BrowserRequest {
  readonly method: string;
  /** The target as it appears in the request line. */
  readonly target: string;
  readonly headers: IncomingHttpHeaders;
}

export interface BrowserTerms {
  /** The host that other replicas use to connect to this one. */
  readonly ownHost: string;
  readonly hasSecret: boolean;
  /** Targets that are served regardless of the Host header. */
  readonly nameless: ReadonlySet<string>;
}

const READS: readonly string[] = ['GET', 'HEAD', 'OPTIONS'];

/**
 * These suffixes do not exist in public DNS. They name this machine, a Kubernetes cluster, the local link or
 * a private network.
 */
const PRIVATE_ENDS: readonly string[] = ['.localhost', '.svc', '.local', '.internal'];

/** `host`, `host:port`, `[address]` or `[address]:port`. */
const HOST_HEADER = /^(?:\[(?<address>[^\]]*)\]|(?<name>[^:]*))(?::\d*)?$/;

/** Returns the reason for rejecting a request, or undefined if it is allowed. */
export function refusedBrowser(
  { method, target, headers }: BrowserRequest,
  { ownHost, hasSecret, nameless }: BrowserTerms,
): Problem | undefined {
  if (!READS.includes(method)) {
    const problem = crossSiteProblem(headers);
    if (problem !== undefined) return problem;
  }
  const { host } = headers;
  // Browsers always send a Host header.
  if (hasSecret || host === undefined || nameless.has(target) || isOwnName(host, ownHost)) return undefined;
  const rule =
    'without a cluster secret, the Host header must be an IP address, localhost, a name without a dot, ' +
    `a name that ends in .svc, .local or .internal, or ${JSON.stringify(ownHost)} (the value of --host)`;
  const detail = `${rule}: it is ${JSON.stringify(host)}`;
  return { status: 403, name: 'foreign-name', title: 'Host not allowed', detail };
}

/** Whether the name in the header is the replica's own, or can't belong to a host on the internet. */
function isOwnName(header: string, ownHost: string): boolean {
  const { address, name } = HOST_HEADER.exec(header.toLowerCase())?.groups ?? {};
  if (address !== undefined) return isIP(address) === 6;
  if (name === undefined) return false;
  const bare = withoutRoot(name);
  if (bare === withoutRoot(ownHost.toLowerCase()) || isIP(bare) === 4 || !bare.includes('.')) return true;
  return PRIVATE_ENDS.some((end) => bare.endsWith(end));
}

/** A trailing dot does not change the meaning of a host name. */
function withoutRoot(name: string): string {
  return name.endsWith('.') ? name.slice(0, -1) : name;
}
