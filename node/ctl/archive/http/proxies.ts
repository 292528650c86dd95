/** Chooses the proxy for a request by `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`. Node.js makes the tunnel. */
import http from 'node:http';
import https from 'node:https';
import type { Duplex } from 'node:stream';
import { InvalidInput } from '../../../lib/errors.ts';
import { bypassesProxy } from '../../../lib/net/no-proxy.ts';
import { type Environment, variable, withoutKeys } from './environment.ts';

/** Servers close idle connections a little later. */
const IDLE_MS = 10_000;

export interface Proxy {
  /** Without the user and the password. */
  readonly origin: string;
  readonly agent: http.Agent;
}

export interface TunnelOptions extends https.RequestOptions {
  /**
   * Receives the socket to the proxy. Node.js attaches it to the request only once the tunnel is established.
   */
  readonly onTunnel?: (socket: Duplex) => void;
}

class TunnelAgent extends https.Agent {
  override createConnection(
    options: TunnelOptions,
    callback?: (error: Error | null, socket: Duplex) => void,
  ): Duplex | null | undefined {
    const socket = super.createConnection(options, callback);
    if (socket) options.onTunnel?.(socket);
    return socket;
  }
}

export class Proxies {
  readonly #byProtocol: Readonly<Record<string, Proxy | undefined>>;
  readonly #exceptions: string;

  /** Throws `InvalidInput`. */
  constructor(environment: Environment) {
    this.#byProtocol = { 'https:': proxyOf(environment, 'https'), 'http:': proxyOf(environment, 'http') };
    this.#exceptions = variable(environment, 'no_proxy', 'NO_PROXY')?.value ?? '';
  }

  /** Undefined for a direct connection. */
  proxyFor(url: URL): Proxy | undefined {
    return bypassesProxy(url, this.#exceptions) ? undefined : this.#byProtocol[url.protocol];
  }
}

function proxyOf(environment: Environment, scheme: 'http' | 'https'): Proxy | undefined {
  const named = variable(environment, `${scheme}_proxy`, `${scheme.toUpperCase()}_PROXY`);
  if (named === undefined) return undefined;
  // A value from a Secret often ends with a line break.
  const text = named.value.trim();
  const url = URL.parse(text.includes('://') ? text : `http://${text}`);
  if (url === null || !/^https?:$/.test(url.protocol) || /%(?![\da-f]{2})/i.test(url.href)) {
    const rule = 'must be the URL of an HTTP proxy, such as http://proxy.example.com:3128';
    throw new InvalidInput(named.field, withoutKeys(text), rule);
  }
  const options = { keepAlive: true, timeout: IDLE_MS, proxyEnv: { [`${scheme}_proxy`]: url.href } };
  return {
    origin: url.origin,
    agent: scheme === 'https' ? new TunnelAgent(options) : new http.Agent(options),
  };
}
