/** Opens the password, secret and certificate files that the options name. */
import { SecretFile } from '../../auth/secret-file.ts';
import type { Report } from '../../config-files/file-reloader.ts';
import type { CredentialFiles } from './credential-options.ts';
import { Tls } from '../../tls/tls.ts';

/** A credential that is undefined is not required. */
export interface Credentials {
  /** The passwords of clients. */
  readonly passwords: SecretFile | undefined;
  /** The secrets of replicas and operators. */
  readonly clusterSecrets: SecretFile | undefined;
  /** The passwords of the Sentinel port. */
  readonly sentinelPasswords: SecretFile | undefined;
  readonly tls: Tls | undefined;
}

/** Short passwords are allowed: each guess takes a request to a port. */
const PASSWORD_BYTES_MIN = 1;
/** An attacker who has recorded a handshake can guess offline, and would find a short secret. */
const CLUSTER_SECRET_BYTES_MIN = 32;

/**
 * Throws `InvalidInput`. `report` gets a message when a file is reloaded or invalid, or has a suspicious
 * line.
 */
export function openCredentials(
  files: CredentialFiles,
  report: Report,
  sentinelPassword?: string,
): Credentials {
  const { password, clusterSecret, tls } = files;
  const open = (option: string, name: string | undefined, noun: string, bytesMin: number) => {
    if (name === undefined) return undefined;
    const file = new SecretFile({ option, name, noun, bytesMin, report });
    if (file.doubt !== undefined) report(`${option}: ${file.doubt}`, true);
    return file;
  };
  return {
    passwords: open('--password-file', password, 'password', PASSWORD_BYTES_MIN),
    clusterSecrets: open('--cluster-secret-file', clusterSecret, 'cluster secret', CLUSTER_SECRET_BYTES_MIN),
    sentinelPasswords: open('--sentinel-password-file', sentinelPassword, 'password', PASSWORD_BYTES_MIN),
    tls: tls === undefined ? undefined : new Tls(tls, report),
  };
}
