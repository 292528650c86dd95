/** The connection options of paxosctl, and its requests to one replica at a time. */
import type { IncomingMessage } from 'node:http';
import type { SecureContextOptions } from 'node:tls';
import { transferMs } from '../../client/transfer-time.ts';
import { urlToHttpOptions } from 'node:url';
import {
  HttpClient,
  type HttpRequest,
  type HttpResponse,
  type HttpTarget,
  isConnectFailure,
  RequestTimeout,
} from '../../lib/admin-api/http-client.ts';
import { isPlaintextServer } from '../../lib/admin-api/plaintext-server.ts';
import type { CommandLine, OptionSpec } from '../../lib/cli/command-line.ts';
import { isSwitchedOn } from '../../lib/cli/option-variables.ts';
import { type FileName, readSecret, readTls } from './access-files.ts';
import { type Endpoint, parseEndpoints } from './endpoint.ts';
import { requiresTls, schemeMismatch } from './scheme-mismatch.ts';
import { connectionHint } from './connection-hint.ts';
import { type CommandFailure, unreachable } from '../../lib/cli/failure.ts';

export const ENDPOINTS_VARIABLE = 'PAXOSCTL_ENDPOINTS';
const PLAINTEXT_VARIABLE = 'PAXOSCTL_TLS_ALLOW_PLAINTEXT';
/** The admin ports of the cluster that `npm start` runs. */
export const LOCAL_ENDPOINTS = '127.0.0.1:9379,127.0.0.1:9380,127.0.0.1:9381';
/** A replica streams its data continuously, so it is considered dead after this multiple of `--timeout`. */
const SILENT_TIMEOUTS = 6;

/** The environment variable of each option. */
export const CONNECTION_VARIABLES: Readonly<Record<string, string>> = {
  endpoints: ENDPOINTS_VARIABLE,
  'cluster-secret-file': 'PAXOSCTL_CLUSTER_SECRET_FILE',
  'password-file': 'PAXOSCTL_PASSWORD_FILE',
  'tls-ca-file': 'PAXOSCTL_TLS_CA_FILE',
  'tls-cert-file': 'PAXOSCTL_TLS_CERT_FILE',
  'tls-key-file': 'PAXOSCTL_TLS_KEY_FILE',
  'tls-allow-plaintext': PLAINTEXT_VARIABLE,
};

export const CONNECTION_OPTIONS: readonly OptionSpec[] = [
  { name: 'endpoints', value: 'URL,...', help: 'admin endpoints (default: the local cluster of npm start)' },
  { name: 'timeout', value: 'TIME', help: 'how long to wait for a response', fallback: '5s' },
  { name: 'cluster-secret-file', value: 'FILE', help: 'cluster secret, for admin ports' },
  { name: 'password-file', value: 'FILE', help: 'client password; without a secret, also for admin ports' },
  { name: 'tls-ca-file', value: 'FILE', help: 'CA certificate of the replicas' },
  { name: 'tls-cert-file', value: 'FILE', help: 'client certificate' },
  { name: 'tls-key-file', value: 'FILE', help: 'private key of the client certificate' },
  { name: 'tls-allow-plaintext', help: 'use plaintext for replicas without TLS' },
].map((option) => {
  const variable = CONNECTION_VARIABLES[option.name];
  return variable === undefined ? option : { ...option, help: `${option.help} [$${variable}]` };
});

/** `client` requires a password. `admin` requires the cluster secret, or a password if the cluster has none. */
export type ServerKind = 'admin' | 'client';

/** The default of `timeoutMs` is the value of `--timeout`. */
export interface ReplicaRequest extends HttpRequest {
  /** Set this for an address that may not belong to the cluster. */
  readonly withoutSecret?: boolean;
}

export class Connections {
  readonly endpoints: readonly Endpoint[];
  readonly timeoutMs: number;
  readonly tls: SecureContextOptions;
  /** Whether a TLS connection falls back to plaintext if the replica does not speak TLS. */
  readonly allowsPlaintext: boolean;
  readonly #secrets: Readonly<Record<ServerKind, string | undefined>>;
  readonly #serverName: string | undefined;
  readonly #http: HttpClient;

  /**
   * Reads the files that the options name. For a second cluster, `renamed` maps the usual options to those of
   * that cluster. The others do not apply to it, and it has no default endpoints. Throws `InvalidInput`.
   */
  constructor(
    line: CommandLine | { readonly like: Connections; readonly endpoints: readonly Endpoint[] },
    environment: Readonly<Record<string, string | undefined>>,
    renamed?: Readonly<Record<string, string>>,
  ) {
    if ('like' in line) {
      const { like } = line;
      this.endpoints = line.endpoints;
      this.timeoutMs = like.timeoutMs;
      this.tls = like.tls;
      this.allowsPlaintext = like.allowsPlaintext;
      this.#secrets = like.#secrets;
      this.#serverName = like.#serverName;
      this.#http = like.#http;
      return;
    }
    this.#http = new HttpClient({ keepAlive: true });
    const named = (usual: string): FileName | undefined => {
      const name = renamed === undefined ? usual : renamed[usual];
      if (name === undefined) return undefined;
      const given = line.text(name);
      if (given !== undefined) return { field: `--${name}`, value: given };
      const variable = CONNECTION_VARIABLES[name] ?? '';
      const value = environment[variable];
      return value === undefined || value === '' ? undefined : { field: `$${variable}`, value };
    };
    this.timeoutMs = line.durationMs('timeout') ?? 0;
    const secret = readSecret(named('cluster-secret-file'), 'cluster secret');
    const password = readSecret(named('password-file'), 'password');
    this.#secrets = { admin: secret ?? password, client: password };
    this.tls = readTls({
      authority: named('tls-ca-file'),
      certificate: named('tls-cert-file'),
      key: named('tls-key-file'),
    });
    this.#serverName = named('tls-server-name')?.value;
    this.allowsPlaintext =
      renamed === undefined &&
      (line.has('tls-allow-plaintext') || isSwitchedOn(environment, PLAINTEXT_VARIABLE));
    const list =
      named('endpoints') ??
      (renamed === undefined ? { field: 'endpoints', value: LOCAL_ENDPOINTS } : undefined);
    // A CA, certificate or server name implies TLS.
    const isSecure =
      this.tls.ca !== undefined || this.tls.cert !== undefined || this.#serverName !== undefined;
    this.endpoints =
      list === undefined ? [] : parseEndpoints(list.field, list.value, isSecure ? 'https' : 'http');
  }

  /**
   * Returns connections to another shard. They share the credentials and the sockets of this object, and need
   * not be closed. They use TLS if this object does, because the addresses may be older than that setting.
   */
  withEndpoints(addresses: readonly string[]): Connections {
    const scheme = this.endpoints[0]?.startsWith('https:') === true ? 'https' : 'http';
    const endpoints = addresses.flatMap((address) =>
      parseEndpoints('the address of a shard', address.replace(/^https?:\/\//, ''), scheme),
    );
    return new Connections({ like: this, endpoints }, {});
  }

  /** The longest silence during the transfer of a backup or an RDB file. */
  get transferSilenceMs(): number {
    return SILENT_TIMEOUTS * this.timeoutMs;
  }

  /** Returns the secret with one character per byte. */
  secretFor(server: ServerKind): string | undefined {
    return this.#secrets[server];
  }

  /** Says where a member is. The admin ports of its cluster know a new address sooner than DNS does. */
  locate(host: string): Pick<HttpTarget, 'host' | 'serverName'> {
    const ip = this.#http.reportedIpOf({ host, secret: this.#secrets.admin });
    return ip === undefined ? { host } : { host: ip, serverName: host };
  }

  /** Returns the whole response, whatever its status. Throws `CommandFailure` if there is none. */
  async send(server: ServerKind, endpoint: Endpoint, request: ReplicaRequest): Promise<HttpResponse> {
    let response: HttpResponse;
    try {
      response = await this.#http.send(...this.#prepare(server, endpoint, request));
    } catch (error) {
      throw connectionFailure(endpoint, error);
    }
    if (requiresTls(endpoint, response)) throw schemeMismatch(endpoint);
    return response;
  }

  /** Resolves when the headers have arrived, and leaves the body to the caller. Throws `CommandFailure`. */
  async open(server: ServerKind, endpoint: Endpoint, request: ReplicaRequest): Promise<IncomingMessage> {
    try {
      return await this.#http.open(...this.#prepare(server, endpoint, request));
    } catch (error) {
      throw connectionFailure(endpoint, error);
    }
  }

  /** Closes all connections, so that the process can exit. */
  close(): void {
    this.#http.close();
  }

  #prepare(server: ServerKind, endpoint: Endpoint, request: ReplicaRequest): [HttpTarget, HttpRequest] {
    const { protocol, hostname, port, path } = urlToHttpOptions(new URL(`${endpoint}${request.path}`));
    const isSecure = protocol === 'https:';
    const target = {
      host: hostname as string,
      ...(server === 'client' && { admin: { secret: this.#secrets.admin } }),
      // A URL omits the default port of its scheme.
      port: Number(port ?? (isSecure ? 443 : 80)),
      ...(this.#serverName === undefined ? {} : { serverName: this.#serverName }),
      tls: isSecure ? this.tls : undefined,
      plaintextFallback: this.allowsPlaintext,
      secret: request.withoutSecret === true ? undefined : this.#secrets[server],
    };
    const timeoutMs = request.timeoutMs ?? this.timeoutMs;
    return [target, { ...request, path: path as string, timeoutMs, transferMs }];
  }
}

/** If there never was a connection, the request was certainly not executed. */
export function wasNeverSent(failure: CommandFailure): boolean {
  return isConnectFailure(failure.cause);
}

function connectionFailure(endpoint: Endpoint, error: unknown): CommandFailure {
  if (error instanceof RequestTimeout)
    return unreachable(
      endpoint,
      error.message,
      'check that the process is running, or use a longer --timeout',
    );
  const { code, message } = error as NodeJS.ErrnoException;
  if (isPlaintextServer(error)) return schemeMismatch(endpoint);
  return unreachable(endpoint, code ?? message, connectionHint(endpoint, code ?? '', message), error);
}
