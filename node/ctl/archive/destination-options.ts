/** Creates the `Destination` of an archive from options and environment variables. */
import { setMaxListeners } from 'node:events';
import { statSync } from 'node:fs';
import { isIP } from 'node:net';
import type { CommandLine, OptionSpec } from '../../lib/cli/command-line.ts';
import { InvalidInput } from '../../lib/errors.ts';
import { type FileName, readTls } from '../client/access-files.ts';
import type { Destination } from './destination.ts';
import { DirectoryDestination } from './directory-destination.ts';
import { Bucket, type BucketAddress } from './s3/bucket.ts';
import { CredentialSource } from './s3/credentials.ts';
import { ENCRYPTION_OPTIONS, encryptionOf } from './s3/encryption.ts';
import { type Environment, variable, withoutKeys } from './s3/environment.ts';
import { Proxies } from './s3/proxies.ts';
import { S3Destination } from './s3/s3-destination.ts';
import { Transport } from './s3/transport.ts';

export const S3_OPTIONS: readonly OptionSpec[] = [
  { name: 's3-endpoint', value: 'URL', help: 'URL of the S3 API (default: AWS) [$AWS_ENDPOINT_URL]' },
  { name: 's3-region', value: 'REGION', help: 'region of the bucket (default: us-east-1) [$AWS_REGION]' },
  { name: 's3-addressing', value: 'STYLE', help: 'path or virtual (default: path if an endpoint is given)' },
  { name: 's3-ca-file', value: 'FILE', help: 'CA certificate of the endpoint [$AWS_CA_BUNDLE]' },
  {
    name: 's3-credentials-dir',
    value: 'DIR',
    help: 'read credentials from the files AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in DIR',
  },
];

const S3_URL = /^s3:\/\/([a-z0-9][\w.-]*)(?:\/(.*))?$/i;

/**
 * `option` is the option that specifies the archive. `signal` aborts all of the destination's work. Sends no
 * requests. Throws `InvalidInput`.
 */
export function destinationOf(
  line: CommandLine,
  option: string,
  signal: AbortSignal,
  variables: Environment = process.env,
): Destination {
  const text = line.text(option) ?? '';
  if (text !== '' && text !== '-' && !/^\w+:/.test(text)) {
    if (statSync(text, { throwIfNoEntry: false })?.isDirectory() === false)
      throw new InvalidInput(`--${option}`, text, 'must be s3://BUCKET/PREFIX or a directory, not a file');
    if (ENCRYPTION_OPTIONS.some(({ name }) => line.has(name)))
      throw new InvalidInput(`--${option}`, text, 'must be s3://BUCKET/PREFIX if --s3-sse is given');
    return new DirectoryDestination(text, signal);
  }
  const [, name, prefix = ''] = S3_URL.exec(text) ?? [];
  const folders = prefix.split('/').filter((folder) => folder !== '');
  if (name === undefined || folders.includes('.') || folders.includes('..')) {
    throw new InvalidInput(`--${option}`, withoutKeys(text), 'must be s3://BUCKET/PREFIX or a directory');
  }
  const environment = Object.fromEntries(Object.entries(variables).filter(([, value]) => value !== ''));
  const address = bucketAddress(name, line, environment);
  const authority = given(line, 's3-ca-file') ?? variable(environment, 'AWS_CA_BUNDLE');
  // Each request in flight adds a listener.
  setMaxListeners(0, signal);
  const tls = readTls({ authority, certificate: undefined, key: undefined });
  const transport = new Transport(tls, new Proxies(environment), signal);
  const directory = line.text('s3-credentials-dir');
  const credentials = new CredentialSource({ directory, environment, region: address.region, transport });
  return new S3Destination(
    new Bucket(address, credentials, transport),
    folders.map((folder) => `${folder}/`).join(''),
    encryptionOf(line),
  );
}

export function bucketAddress(name: string, line: CommandLine, environment: Environment): BucketAddress {
  const named = given(line, 's3-region') ?? variable(environment, 'AWS_REGION', 'AWS_DEFAULT_REGION');
  if (named !== undefined && !/^[\w-]+$/.test(named.value))
    throw new InvalidInput(named.field, named.value, 'must be a region such as eu-west-1');
  const region = named?.value ?? 'us-east-1';
  const own = given(line, 's3-endpoint') ?? variable(environment, 'AWS_ENDPOINT_URL_S3', 'AWS_ENDPOINT_URL');
  const endpoint = endpointUrl(own, region);
  // AWS certificates do not cover bucket names that contain a dot.
  const style =
    line.text('s3-addressing') ?? (own === undefined && /^[a-z0-9-]+$/.test(name) ? 'virtual' : 'path');
  const isAddress = isIP(endpoint.hostname) !== 0 || endpoint.hostname.startsWith('[');
  if (style !== 'path' && (style !== 'virtual' || isAddress)) {
    throw new InvalidInput(
      '--s3-addressing',
      style,
      'must be path, or virtual for an endpoint with a host name',
    );
  }
  return { name, endpoint, region, isPathStyle: style === 'path' };
}

function endpointUrl(own: FileName | undefined, region: string): URL {
  if (own === undefined)
    return new URL(`https://s3.${region}.amazonaws.com${region.startsWith('cn-') ? '.cn' : ''}`);
  const url = URL.parse(own.value);
  if (url !== null && /^https?:$/.test(url.protocol)) return url;
  throw new InvalidInput(
    own.field,
    withoutKeys(own.value),
    'must be a URL that begins with https:// or http://',
  );
}

function given(line: CommandLine, option: string): FileName | undefined {
  const value = line.text(option);
  return value === undefined ? undefined : { field: `--${option}`, value };
}
