/** Signed requests to one bucket. */
import { hash } from 'node:crypto';
import aws4 from 'aws4';
import type { HttpResponse } from '../../../lib/admin-api/http-client.ts';
import type { CredentialSource } from './credentials.ts';
import type { Transport } from './transport.ts';

export interface BucketAddress {
  readonly name: string;
  readonly endpoint: URL;
  readonly region: string;
  /** Whether the bucket name is the first part of the path instead of the host name. */
  readonly isPathStyle: boolean;
}

export interface BucketRequest {
  readonly query?: Readonly<Record<string, string>>;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
}

export class Bucket {
  readonly address: BucketAddress;
  readonly #credentials: CredentialSource;
  readonly #transport: Transport;

  constructor(address: BucketAddress, credentials: CredentialSource, transport: Transport) {
    this.address = address;
    this.#credentials = credentials;
    this.#transport = transport;
  }

  /** `key` is empty for the bucket itself. Throws `CommandFailure`. */
  async send(
    method: string,
    key: string,
    { query = {}, headers, body = new Uint8Array() }: BucketRequest = {},
  ): Promise<HttpResponse> {
    const url = objectUrl(this.address, key, query);
    const content = {
      'X-Amz-Content-Sha256': hash('sha256', body),
      // Buckets with Object Lock require this header.
      ...(method === 'PUT' ? { 'Content-MD5': hash('md5', body, 'base64') } : {}),
    };
    return await this.#transport.send(async () => {
      const signed = aws4.sign(
        {
          service: 's3',
          region: this.address.region,
          method,
          host: url.host,
          path: url.pathname + url.search,
          headers: { ...content, ...headers },
        },
        await this.#credentials.current(),
      );
      return { method, url, headers: { ...signed.headers }, body };
    });
  }
}

export function objectUrl(
  { name, endpoint, isPathStyle }: BucketAddress,
  key: string,
  query: Readonly<Record<string, string>>,
): URL {
  const url = new URL(endpoint);
  if (!isPathStyle) url.hostname = `${name}.${url.hostname}`;
  const parts = [...(isPathStyle ? [name] : []), ...(key === '' ? [] : key.split('/'))];
  url.pathname = `${url.pathname.replace(/\/$/, '')}/${parts.map(encodeURIComponent).join('/')}`;
  url.search = Object.entries(query)
    .map(([field, value]) => `${field}=${encodeURIComponent(value)}`)
    .join('&');
  return url;
}
