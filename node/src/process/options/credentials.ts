/** Opens the password, secret and certificate files that the options name. */
import { InvalidInput } from '../../../lib/errors.ts';
import { SecretFile } from '../../auth/secret-file.ts';
import type { Report } from '../../../lib/config-files/file-reloader.ts';
import type { CredentialFiles } from './credential-options.ts';
import { Tls } from '../../../lib/tls/tls.ts';

/** A credential that is undefined is not required. */
export interface Credentials {
  /** The passwords of clients. */
  readonly passwords: SecretFile | undefined;
  /** The secrets of replicas and operators. */
  readonly clusterSecrets: SecretFile | undefined;
  /** The read-only secrets of standby clusters. */
  readonly standbySecrets: SecretFile | undefined;
  /** The passwords of the Sentinel port. */
  readonly sentinelPasswords: SecretFile | undefined;
  readonly tls: Tls | undefined;
}

/** Short passwords are allowed: each guess takes a request to a port. */
const PASSWORD_BYTES_MIN = 1;
/** An attacker who has recorded a handshake can guess offline, and would find a short secret. */
const CLUSTER_SECRET_BYTES_MIN = 32;

/** Throws `InvalidInput`. `report` gets a message when a file is reloaded or invalid. */
export function openCredentials(
  files: CredentialFiles,
  report: Report,
  sentinelPassword?: string,
): Credentials {
  const { password, clusterSecret, standbySecret, tls } = files;
  const open = (option: string, name: string | undefined, noun: string, bytesMin: number) =>
    name === undefined ? undefined : new SecretFile({ option, name, noun, bytesMin, report });
  const credentials: Credentials = {
    passwords: open('--password-file', password, 'password', PASSWORD_BYTES_MIN),
    clusterSecrets: open('--cluster-secret-file', clusterSecret, 'cluster secret', CLUSTER_SECRET_BYTES_MIN),
    standbySecrets: open('--standby-secret-file', standbySecret, 'standby secret', CLUSTER_SECRET_BYTES_MIN),
    sentinelPasswords: open('--sentinel-password-file', sentinelPassword, 'password', PASSWORD_BYTES_MIN),
    tls: tls === undefined ? undefined : new Tls(tls, report),
  };
  const { clusterSecrets, standbySecrets } = credentials;
  if (
    standbySecrets?.current.some((secret) => clusterSecrets?.match(secret.reveal()) !== undefined) === true
  ) {
    const rule = 'must not contain the cluster secret, which allows every request';
    throw new InvalidInput('--standby-secret-file', standbySecret, rule);
  }
  return credentials;
}
