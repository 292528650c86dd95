/** Server-side encryption: from the options of the archiver to the parameters that ask S3 for it. */
import type { PutObjectRequest } from '@aws-sdk/client-s3';
import type { CommandLine, OptionSpec } from '../../../lib/cli/command-line.ts';
import { InvalidInput } from '../../../lib/errors.ts';

export type Encryption = Pick<PutObjectRequest, 'ServerSideEncryption' | 'SSEKMSKeyId' | 'BucketKeyEnabled'>;

export const ENCRYPTION_OPTIONS: readonly OptionSpec[] = [
  { name: 's3-sse', value: 'TYPE', help: 'encryption type: AES256 or aws:kms (default: the bucket setting)' },
  { name: 's3-sse-kms-key-id', value: 'KEY', help: 'ID, ARN or alias of the KMS key (default: aws/s3)' },
  { name: 's3-sse-bucket-key', help: 'use an S3 Bucket Key, which avoids most requests to KMS' },
];

/** Returns the parameters for requests that create an object. Throws `InvalidInput`. */
export function encryptionOf(line: CommandLine): Encryption {
  const [type, keyId] = [line.text('s3-sse'), line.text('s3-sse-kms-key-id')];
  const hasBucketKey = line.has('s3-sse-bucket-key');
  if (type !== undefined && type !== 'AES256' && type !== 'aws:kms')
    throw new InvalidInput('--s3-sse', type, 'must be AES256 or aws:kms');
  if (type !== 'aws:kms' && (keyId !== undefined || hasBucketKey)) {
    const option = keyId === undefined ? '--s3-sse-bucket-key' : '--s3-sse-kms-key-id';
    throw new InvalidInput('--s3-sse', type ?? '', `must be aws:kms if ${option} is given`);
  }
  if (keyId !== undefined && !/^[!-~]+$/.test(keyId))
    throw new InvalidInput('--s3-sse-kms-key-id', keyId, 'must be the ID, the ARN or the alias of a key');
  return { ServerSideEncryption: type, SSEKMSKeyId: keyId, BucketKeyEnabled: hasBucketKey || undefined };
}
