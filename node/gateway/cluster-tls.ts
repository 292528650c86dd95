/** TLS from the gateway to the replicas. Reloaded files apply to new links. */
import { isIP } from 'node:net';
import { checkServerIdentity, type ConnectionOptions } from 'node:tls';
import { FileReloader, type Report } from '../lib/config-files/file-reloader.ts';
import { type Identity, readAuthority, readIdentity, TLS_VERSION_MIN } from '../lib/tls/tls-files.ts';

export interface ClusterTlsSettings {
  /** The prefix of the options, for error messages. */
  readonly prefix: string;
  readonly authority: string;
  /** The files of a client certificate, for replicas that require one. */
  readonly identity: { readonly certificate: string; readonly key: string } | undefined;
  readonly serverName: string | undefined;
  readonly allowsPlaintext: boolean;
}

export class ClusterTls {
  readonly allowsPlaintext: boolean;
  readonly #serverName: string | undefined;
  readonly #files: FileReloader<{ readonly authority: Buffer; readonly identity: Identity | undefined }>;

  /** Throws `InvalidInput`. */
  constructor(
    { prefix, authority, identity, serverName, allowsPlaintext }: ClusterTlsSettings,
    report: Report,
  ) {
    this.allowsPlaintext = allowsPlaintext;
    this.#serverName = serverName;
    this.#files = new FileReloader({
      names: [authority, ...(identity === undefined ? [] : [identity.certificate, identity.key])],
      read: () => ({
        authority: readAuthority(`--${prefix}-ca-file`, authority),
        identity: identity && readIdentity(`--${prefix}`, identity),
      }),
      describe: (files) => files.identity?.text ?? 'the CA of the replicas',
      report: (text, isValid) => report(`TLS files for the ${prefix} ${text}`, isValid),
    });
  }

  get certificateEndMs(): number | undefined {
    return this.#files.value.identity?.endMs;
  }

  /** The replica's certificate must be valid for one of the `hosts`. */
  dialOptions(hosts: readonly string[]): ConnectionOptions {
    const { authority, identity } = this.#files.value;
    const names = this.#serverName === undefined ? hosts : [this.#serverName];
    return {
      ca: authority,
      ...(identity && { cert: identity.certificate, key: identity.key }),
      minVersion: TLS_VERSION_MIN,
      servername: names.find((name) => isIP(name) === 0) ?? '',
      checkServerIdentity: (address, certificate) =>
        names.some((name) => checkServerIdentity(name, certificate) === undefined)
          ? undefined
          : checkServerIdentity(names[0] ?? address, certificate),
    };
  }
}
