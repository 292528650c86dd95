/**
 * TLS for every port of a replica, from one set of files. New certificates are for new connections; those
 * that are open stay as they are.
 *
 * Between replicas both ends show a certificate that the authority of `--tls-ca-file` has signed. The end
 * that dials also checks that the certificate is for the host that it dials. The end that is dialled knows no
 * name to check: whoever has a certificate of that authority is let in, so the authority must be the
 * cluster's own, or a cluster secret must decide.
 */
import type { ConnectionOptions, SecureContextOptions, Server, TlsOptions } from 'node:tls';
import { isIP } from 'node:net';
import { FileReloader, type Report } from '../config-files/file-reloader.ts';
import { guardPort } from './guarded-port.ts';
import { readTlsFiles, TLS_VERSION_MIN, type TlsFileNames, type TlsMaterial } from './tls-files.ts';

/** The clients of a port: they decide whether certificates are required, and from which CA. */
export type Callers = 'clients' | 'operators' | 'replicas';

/** A handshake is two round trips, and a busy machine. */
const HANDSHAKE_MS_MAX = 10_000;

export class Tls {
  readonly #files: FileReloader<TlsMaterial>;

  /** Throws `InvalidInput`. */
  constructor(names: TlsFileNames, report: Report, pollIntervalMs?: number) {
    const { certificate, key, authority, clientAuthority } = names;
    this.#files = new FileReloader({
      names: [certificate, key, authority, ...(clientAuthority === undefined ? [] : [clientAuthority])],
      read: () => readTlsFiles(names),
      describe: ({ text }) => text,
      report: (text, isValid) => report(`TLS files ${text}`, isValid),
      ...(pollIntervalMs === undefined ? {} : { pollIntervalMs }),
    });
  }

  /** Describes the present certificate. */
  get text(): string {
    return this.#files.value.text;
  }

  /** The expiry time of the present certificate, in milliseconds since 1970. */
  get certificateEndMs(): number {
    return this.#files.value.endMs;
  }

  /** The options of a server. Pass the server to `guard` right after it is created. */
  serverOptions(callers: Callers): TlsOptions {
    const shown = callers === 'replicas' || this.#authorityOf(callers) !== undefined;
    return {
      ...this.#contextOptions(callers),
      requestCert: shown,
      rejectUnauthorized: shown,
      handshakeTimeout: HANDSHAKE_MS_MAX,
    };
  }

  /**
   * Keeps the server's certificates up to date, and sends `plainAnswer` to clients without TLS. To be called
   * before other listeners for connections are added.
   */
  guard(server: Server, callers: Callers, plainAnswer: string): void {
    this.#files.onChange(() => server.setSecureContext(this.#contextOptions(callers)));
    guardPort(server, plainAnswer, HANDSHAKE_MS_MAX);
  }

  /** The options of a connection to another replica. */
  dialOptions(host: string): ConnectionOptions {
    return { ...this.#contextOptions('replicas'), servername: isIP(host) === 0 ? host : '' };
  }

  close(): void {
    this.#files.close();
  }

  #contextOptions(callers: Callers): SecureContextOptions {
    const { certificate, key } = this.#files.value;
    const authority = this.#authorityOf(callers);
    return {
      cert: certificate,
      key,
      minVersion: TLS_VERSION_MIN,
      ...(authority === undefined ? {} : { ca: authority }),
    };
  }

  /** Operators are asked for none: a kubelet that looks after a pod has no certificate to show. */
  #authorityOf(callers: Callers): Buffer | undefined {
    const { authority, clientAuthority } = this.#files.value;
    if (callers === 'replicas') return authority;
    return callers === 'clients' ? clientAuthority : undefined;
  }
}
