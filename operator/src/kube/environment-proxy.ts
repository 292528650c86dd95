/**
 * Finds the proxy for a server in `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`, by the rules of Go and kubectl.
 * Node.js does not support address ranges such as 10.96.0.0/12 in `NO_PROXY`, which usually exclude the API
 * server.
 */
import { BlockList, isIP } from 'node:net';
import { InvalidAccess } from './errors.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Undefined for a direct connection.
 *
 * @throws {InvalidAccess} if the variable holds no URL
 */
export function environmentProxy(server: URL, environment: Environment): URL | undefined {
  const name = server.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY';
  const text = valueOf(name, environment);
  if (text === '' || isClusterAddress(server, environment)) return undefined;
  if (isExcluded(server, valueOf('NO_PROXY', environment))) return undefined;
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

function hostOf({ hostname }: URL): string {
  return hostname.replace(/^\[|\]$/g, '').toLowerCase();
}

/** Whether this is the cluster-internal IP address of the API server, which an outside proxy cannot reach. */
function isClusterAddress(server: URL, { KUBERNETES_SERVICE_HOST: given = '' }: Environment): boolean {
  const version = isIP(given);
  return version !== 0 && isWithin(hostOf(server), `${given}/${version === 4 ? 32 : 128}`);
}

function isExcluded(server: URL, list: string): boolean {
  const host = hostOf(server);
  const port = server.port || (server.protocol === 'https:' ? '443' : '80');
  if (host === 'localhost' || isWithin(host, '127.0.0.0/8') || host === '::1') return true;
  return list
    .toLowerCase()
    .split(',')
    .map((each) => each.trim())
    .some((each) => each !== '' && matches(host, port, each));
}

/**
 * An entry is `*`, an address range, an address, or a domain with its subdomains (`.domain`: only these). The
 * last two may have a port.
 */
function matches(host: string, port: string, entry: string): boolean {
  if (entry === '*' || entry === host) return true;
  if (entry.includes('/')) return isWithin(host, entry);
  const [, name = '', wantedPort = port] = /^\[?(.+?)\]?(?::(\d+))?$/.exec(entry.replace(/^\*\./, '.')) ?? [];
  if (wantedPort !== port) return false;
  if (name.startsWith('.')) return host.endsWith(name);
  return host === name || (isIP(host) === 0 && host.endsWith(`.${name}`));
}

function isWithin(host: string, range: string): boolean {
  const version = isIP(host);
  const [address = '', bits = ''] = range.split('/');
  if (version === 0 || isIP(address) !== version || !/^\d+$/.test(bits)) return false;
  if (Number(bits) > (version === 4 ? 32 : 128)) return false;
  const family = version === 4 ? 'ipv4' : 'ipv6';
  const addresses = new BlockList();
  addresses.addSubnet(address, Number(bits), family);
  return addresses.check(host, family);
}
