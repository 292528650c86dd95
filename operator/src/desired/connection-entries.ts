/** The entries of a Secret with connection details, as the service binding specification defines them. */
import type { V1Secret } from '@kubernetes/client-node';
import { hostAndPort } from '../../../node/lib/addresses.ts';
import { base64, secretsIn } from './cluster-secret.ts';
import type { DesiredStateInput } from './desired-state-input.ts';
import { gatewayName, serviceHost } from './names.ts';
import type { Owned, OwnedMetadata } from './owned-object.ts';
import { PORTS } from './ports.ts';

export type ConnectionInput = Pick<DesiredStateInput, 'metadata' | 'spec' | 'tls' | 'gateways'>;

export interface Login {
  readonly username: string;
  /** One per line. */
  readonly password: string;
  readonly database?: number | undefined;
}

/** The Service to which clients connect, and the protocols that it accepts. */
export interface Route {
  readonly host: string;
  readonly requiresTls: boolean;
  readonly acceptsTls: boolean;
  readonly authority: string | undefined;
}

/** Those that are undefined are left out. */
type Entries = Readonly<Record<string, string | undefined>>;

/** The route in the keys `host` and `uri` of the cluster's Secrets. */
export function boundRoute(input: ConnectionInput): Route {
  return input.spec.gateway?.bind === true ? gatewayRoute(input) : directRoute(input);
}

function directRoute({ metadata, tls }: ConnectionInput): Route {
  return {
    host: serviceHost(metadata.name, metadata.namespace),
    requiresTls: tls.isRequired,
    acceptsTls: tls.clients !== undefined,
    authority: tls.authority,
  };
}

/** A protocol is offered only when all gateways accept it. */
export function gatewayRoute({ metadata, tls, gateways }: ConnectionInput): Route {
  const { acceptsTls = true, acceptsPlaintext = true } = gateways?.outdated ?? {};
  const hasTls = tls.clients !== undefined;
  const requiresTls = tls.isRequired || (!acceptsPlaintext && hasTls);
  return {
    host: serviceHost(gatewayName(metadata.name), metadata.namespace),
    requiresTls,
    acceptsTls: hasTls && (acceptsTls || requiresTls),
    authority: tls.authority,
  };
}

export function connectionEntries(
  { host, requiresTls, acceptsTls, authority }: Route,
  login: Login | undefined,
): Entries {
  const uri = redisUri(requiresTls, login, host, PORTS.redis);
  return {
    type: 'redis',
    provider: 'paxoskv',
    host,
    port: String(PORTS.redis),
    username: login?.username,
    password: login?.password,
    database: login?.database?.toString(),
    uri,
    // Spring Cloud Bindings reads the user and TLS only from here. A key `ssl` keeps Spring Boot from starting.
    url: uri,
    'tls-uri': acceptsTls ? redisUri(true, login, host, PORTS.redis) : undefined,
    'ca.crt': authority,
    certificates: authority,
  };
}

export function redisUri(usesTls: boolean, login: Login | undefined, host: string, port: number): string {
  const user =
    login === undefined ? '' : `${login.username}:${encodeURIComponent(secretsIn(login.password)[0] ?? '')}@`;
  const path = login?.database === undefined ? '' : `/${login.database}`;
  return `${usesTls ? 'rediss' : 'redis'}://${user}${hostAndPort(host, port)}${path}`;
}

export function secretOf(metadata: OwnedMetadata, entries: Entries): Owned<V1Secret> {
  const data = Object.entries(entries).flatMap(([key, value]) =>
    value === undefined ? [] : [[key, base64(value)] as const],
  );
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata,
    type: 'servicebinding.io/redis',
    data: Object.fromEntries(data),
  };
}
