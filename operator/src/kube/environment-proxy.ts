/** Finds the proxy for an API server in `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`. */
import { isIP } from 'node:net';
import { bypassesProxy } from '../../../node/lib/net/no-proxy.ts';
import { InvalidAccess } from './errors.ts';

/** As in kubectl, these never use a proxy. */
const LOOPBACK = 'localhost,127.0.0.0/8,::1';

export type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Undefined for a direct connection.
 *
 * @throws {InvalidAccess} if the variable holds no URL
 */
export function environmentProxy(server: URL, environment: Environment): URL | undefined {
  const name = server.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY';
  const text = valueOf(name, environment);
  const exceptions = [LOOPBACK, clusterAddress(environment), valueOf('NO_PROXY', environment)];
  if (text === '' || bypassesProxy(server, exceptions.join(','))) return undefined;
  const address = text.includes('://') ? text : `http://${text}`;
  const proxy = URL.canParse(address) ? new URL(address) : undefined;
  if (proxy === undefined || !['http:', 'https:'].includes(proxy.protocol)) {
    throw new InvalidAccess(`${name} must be a URL such as http://proxy.example.com:3128, but is "${text}"`);
  }
  return proxy;
}

function valueOf(name: string, environment: Environment): string {
  return (environment[name] || environment[name.toLowerCase()] || '').trim();
}

/** The cluster-internal IP address of the API server, which an outside proxy cannot reach. Empty for a name. */
function clusterAddress({ KUBERNETES_SERVICE_HOST: host = '' }: Environment): string {
  return isIP(host) === 0 ? '' : host;
}
