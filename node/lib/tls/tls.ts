/**
 * TLS for every port of a replica, from one set of files. Reloaded certificates apply only to new
 * connections.
 *
 * Between replicas, both sides present a certificate signed by the CA in `--tls-ca-file`. The connecting side
 * also verifies the host name. The accepting side has no name to verify, and admits any certificate from that
 * CA. The CA must therefore be dedicated to the cluster, or a cluster secret must be used as well.
 */
import type { ConnectionOptions, SecureContextOptions, Server, TlsOptions } from 'node:tls';
import { isIP } from 'node:net';
import { FileReloader, type Report } from '../config-files/file-reloader.ts';
import { guardPort, HANDSHAKE_RECORD, type PlaintextPolicy } from './guarded-port.ts';
import { PlaintextConnections, type PortName } from './plaintext-connections.ts';
import {
  type ListenerFileNames,
  readTlsFiles,
  TLS_VERSION_MIN,
  type TlsFileNames,
  type TlsMaterial,
} from './tls-files.ts';

export interface TlsSettings extends TlsFileNames {
  /** Whether ports also accept plaintext, and this replica uses it for peers that do not speak TLS. */
  readonly allowsPlaintext?: boolean;
}

export type ListenerTlsSettings = ListenerFileNames & Pick<TlsSettings, 'allowsPlaintext'>;

/** Allows for two round trips on a busy machine. */
const HANDSHAKE_MS_MAX = 10_000;

export class Tls {
  /** Undefined unless plaintext is allowed. */
  readonly plaintext: PlaintextConnections | undefined;
  readonly #files: FileReloader<TlsMaterial>;

  /** Throws `InvalidInput`. */
  constructor(settings: ListenerTlsSettings, report: Report, pollIntervalMs?: number) {
    const { certificate, key, authority, clientAuthority, allowsPlaintext = false } = settings;
    this.plaintext = allowsPlaintext ? new PlaintextConnections() : undefined;
    this.#files = new FileReloader({
      names: [certificate, key, authority, clientAuthority].filter((name) => name !== undefined),
      read: () => readTlsFiles(settings),
      describe: ({ text }) => text,
      report: (text, isValid) => report(`TLS files ${text}`, isValid),
      ...(pollIntervalMs === undefined ? {} : { pollIntervalMs }),
    });
  }

  get allowsPlaintext(): boolean {
    return this.plaintext !== undefined;
  }

  /** Describes the current certificate. */
  get text(): string {
    return this.#files.value.text;
  }

  /** The expiry time of the current certificate, in milliseconds since 1970. */
  get certificateEndMs(): number {
    return this.#files.value.endMs;
  }

  /** The options of a server. Pass the server to `guard` right after it is created. */
  serverOptions(port: PortName): TlsOptions {
    const shown = port === 'peer' || this.#authorityOf(port) !== undefined;
    return {
      ...this.#contextOptions(port),
      requestCert: shown,
      rejectUnauthorized: shown,
      handshakeTimeout: HANDSHAKE_MS_MAX,
    };
  }

  /**
   * Keeps the server's certificates up to date, and sends `plainAnswer` to clients without TLS. If plaintext
   * is allowed, the server emits `secureConnection` for those clients instead. To be called before other
   * listeners for connections are added.
   */
  guard(server: Server, port: PortName, plainAnswer: string): void {
    this.#files.onChange(() => server.setSecureContext(this.#contextOptions(port)));
    const { plaintext } = this;
    const policy: PlaintextPolicy =
      plaintext === undefined
        ? { kind: 'refuse', answer: plainAnswer }
        : { kind: 'admit', onAdmitted: (socket) => plaintext.add(port, socket) };
    guardPort(server, policy, HANDSHAKE_MS_MAX);
  }

  /**
   * Adapts the error for clients beyond the connection limit, which are refused before any handshake. Only
   * plaintext clients can read it.
   */
  limitRefusal(
    refusal: (request: string) => string | undefined,
  ): ((request: string) => string | undefined) | undefined {
    if (!this.allowsPlaintext) return undefined;
    return (request) => (request.charCodeAt(0) === HANDSHAKE_RECORD ? undefined : refusal(request));
  }

  /** The options of a connection to another replica. */
  dialOptions(host: string): ConnectionOptions {
    return { ...this.#contextOptions('peer'), servername: isIP(host) === 0 ? host : '' };
  }

  close(): void {
    this.#files.close();
  }

  #contextOptions(port: PortName): SecureContextOptions {
    const { certificate, key } = this.#files.value;
    const authority = this.#authorityOf(port);
    return {
      cert: certificate,
      key,
      minVersion: TLS_VERSION_MIN,
      ...(authority === undefined ? {} : { ca: authority }),
    };
  }

  /** The admin port asks for no certificate, because the probes of a kubelet have none to show. */
  #authorityOf(port: PortName): Buffer | undefined {
    const { authority, clientAuthority } = this.#files.value;
    if (port === 'peer') return authority;
    return port === 'admin' ? undefined : clientAuthority;
  }
}
