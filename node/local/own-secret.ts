/**
 * Without a cluster secret, a client that sets a password also closes the admin ports, which `npm start` needs.
 * It therefore gives its replicas an optional secret, which nobody else has to know.
 */
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { InvalidInput, isSystemError } from '../lib/errors.ts';
import type { CredentialFiles } from '../src/process/options/credential-options.ts';
import { DIRECTORY_MODE } from '../src/storage/files/disk-files.ts';

const SECRET_BYTES = 32;

/** Returns `access` itself if it has a cluster secret. Throws `InvalidInput`. */
export function withOwnSecret(access: CredentialFiles, directory: string): CredentialFiles {
  if (access.clusterSecret !== undefined) return access;
  const file = path.resolve(directory, 'cluster-secret.local');
  try {
    mkdirSync(directory, { recursive: true, mode: DIRECTORY_MODE });
    if (!existsSync(file)) {
      writeFileSync(`${file}.part`, `${randomBytes(SECRET_BYTES).toString('hex')}\n`, {
        mode: 0o600,
        flush: true,
      });
      renameSync(`${file}.part`, file);
    }
  } catch (error) {
    if (!isSystemError(error)) throw error;
    throw new InvalidInput('--dir', directory, `must be a writable directory (${error.message})`);
  }
  return { ...access, clusterSecret: file, isSecretOptional: true };
}
