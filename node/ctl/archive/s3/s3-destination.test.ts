import assert from 'node:assert/strict';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { CommandLine } from '../../../lib/cli/command-line.ts';
import { Authority, withoutOpenssl } from '../../../src/tls/testing/certificates.ts';
import { destinationOf, S3_OPTIONS } from '../destination-options.ts';
import type { Destination } from '../destination.ts';
import { ENCRYPTION_OPTIONS } from './encryption.ts';
import { type Answer, type Received, startProxy, startServer } from './testing/loopback-servers.ts';

const [SMALL, LARGE] = [Buffer.from('small'), Buffer.alloc(9 * 1024 * 1024)];
const KEY = 'arn:aws:kms:eu-west-1:123456789012:key/1234';
const SSE = 'x-amz-server-side-encryption';

function destinationAt(
  endpoint: string,
  options: string[] = [],
  more: Record<string, string> = {},
): Destination {
  const specs = [{ name: 'to', value: 'URL', help: '' }, ...S3_OPTIONS, ...ENCRYPTION_OPTIONS];
  const line = new CommandLine(specs, ['--to=s3://shop', `--s3-endpoint=${endpoint}`, ...options]);
  const keys = { AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'key' };
  return destinationOf(line, 'to', new AbortController().signal, { ...keys, ...more });
}

/** As under KMS, an ETag is no digest of the content. */
function encrypting({ headers }: Received, count: number): Answer {
  return {
    headers: { etag: `"opaque-${count}"`, ...(SSE in headers && { [SSE]: String(headers[SSE]) }) },
    body: '<UploadId>7</UploadId>',
  };
}

test('only the requests that create an object ask for encryption, and their signature covers it', async (t) => {
  const cases = [
    { options: ['--s3-sse=AES256'], wanted: { [SSE]: 'AES256' } },
    {
      options: ['--s3-sse=aws:kms', `--s3-sse-kms-key-id=${KEY}`, '--s3-sse-bucket-key'],
      wanted: { [SSE]: 'aws:kms', [`${SSE}-aws-kms-key-id`]: KEY, [`${SSE}-bucket-key-enabled`]: 'true' },
    },
  ];
  for (const { options, wanted } of cases) {
    const { url, received } = await startServer(t, encrypting);
    const destination = destinationAt(url, options);
    await destination.write('small', [SMALL]);
    await destination.write('large', [LARGE]);
    await buffer(destination.read('small'));
    const asked = received.map(({ headers }) =>
      Object.fromEntries(Object.entries(headers).filter(([name]) => name.startsWith(SSE))),
    );
    assert.deepEqual(asked, [wanted, wanted, {}, {}, {}, {}]);
    assert.ok(received[0]?.headers.authorization?.includes(Object.keys(wanted).join(';')));
    assert.match(received[4]?.body.toString() ?? '', /"opaque-3".*"opaque-4"/);
  }
});

test('a file does not stay at a server that ignores the request for encryption', async (t) => {
  const { url, received } = await startServer(t, () => '');
  await assert.rejects(destinationAt(url, ['--s3-sse=AES256']).write('a', [SMALL]), /did not confirm/);
  assert.partialDeepStrictEqual(received.at(-1), { method: 'DELETE', url: '/shop/a' });
});

test('options of encryption that do not fit are refused', () => {
  const refusals = {
    '--s3-sse=kms': /--s3-sse must be AES256 or aws:kms: it is "kms"/,
    '--s3-sse=AES256 --s3-sse-kms-key-id=a': /must be aws:kms if --s3-sse-kms-key-id is given/,
    '--s3-sse-bucket-key': /must be aws:kms if --s3-sse-bucket-key is given/,
    '--s3-sse=aws:kms --s3-sse-kms-key-id=ü': /must be the ID/,
  };
  for (const [options, message] of Object.entries(refusals))
    assert.throws(() => destinationAt('http://127.0.0.1', options.split(' ')), message);
});

test('an error with status 200 is retried if it may pass', async (t) => {
  const codes = ['ServiceUnavailable', 'SlowDown', '', 'InvalidPart'];
  const { url } = await startServer(t, (request, count) => {
    const code = request.method === 'POST' && request.url.includes('uploadId') ? codes.shift() : '';
    return code ? `  <Error><Code>${code}</Code></Error>` : encrypting(request, count);
  });
  await destinationAt(url).write('a', [LARGE]);
  await assert.rejects(destinationAt(url).write('a', [LARGE]), { exitCode: 4, message: /InvalidPart/ });
});

test('requests go through the proxy, whose password no error shows', { skip: withoutOpenssl }, async (t) => {
  const authority = new Authority(t);
  const [s3, plain] = [await startServer(t, encrypting, authority), await startServer(t, encrypting)];
  const { url, requests } = await startProxy(t, [s3], 'me:hu@sh');
  const write = (login: string, more: Record<string, string> = {}): Promise<void> => {
    const variables = { HTTPS_PROXY: url.replace('//', `//${login}@`), AWS_CA_BUNDLE: authority.file };
    return destinationAt(s3.url, [], { ...variables, ...more }).write('a', [LARGE]);
  };
  await write('me:wrong', { NO_PROXY: '127.0.0.0/8' });
  assert.equal(requests.length, 0);
  await write('me:hu%40sh');
  assert.deepEqual(requests, [`CONNECT ${new URL(s3.url).host}`]);
  await assert.rejects(write('me:wrong'), {
    message: `the proxy ${url} refuses to connect to ${s3.url}: status 407`,
  });
  await assert.rejects(write('me:hu%40sh', { AWS_CA_BUNDLE: '' }), /is not trusted/);
  await assert.rejects(destinationAt(plain.url, [], { HTTP_PROXY: url }).remove('a'), /status 403/);
  assert.equal(requests.at(-1), `DELETE ${plain.url}/shop/a`);
});
