/**
 * An archive in a bucket. Large files are transferred in parts, so memory use is bounded and only one part is
 * retried after a failure.
 */
import { CommandFailure, refused } from '../../../lib/cli/failure.ts';
import { type Chunks, type Destination, MissingFile } from '../destination.ts';
import type { Bucket } from './bucket.ts';
import { ENCRYPTION_HEADER } from './encryption.ts';
import { elements, textOf } from './xml.ts';

/** S3 requires at least 5 MiB. */
const PART_BYTES = 8 * 1024 * 1024;
/**
 * S3 allows 10,000 parts, which leaves room in case the size was underestimated. Some servers require parts
 * of equal size.
 */
const PARTS_PLANNED = 4_000;
/**
 * S3 reports only when an upload began, and the upload may belong to another archiver that is still running.
 */
const ABANDONED_MS = 24 * 3_600_000;

export class S3Destination implements Destination {
  readonly url: string;
  readonly #bucket: Bucket;
  readonly #prefix: string;
  readonly #encryption: Readonly<Record<string, string>>;

  /** `prefix` is empty or ends with a slash. `encryption` holds the headers for server-side encryption. */
  constructor(bucket: Bucket, prefix: string, encryption: Readonly<Record<string, string>>) {
    this.url = `s3://${bucket.address.name}/${prefix}`.slice(0, -1);
    this.#bucket = bucket;
    this.#prefix = prefix;
    this.#encryption = encryption;
  }

  async list(folder: string): Promise<string[]> {
    const prefix = this.#prefix + folder;
    const keys: string[] = [];
    let token = '';
    do {
      const query = {
        'list-type': '2',
        delimiter: '/',
        prefix,
        ...(token === '' ? {} : { 'continuation-token': token }),
      };
      const xml = (await this.#bucket.send('GET', '', { query })).body.toString();
      if (!xml.includes('</ListBucketResult>')) {
        throw refused(
          `${this.#bucket.address.endpoint.origin} does not respond like an S3 API`,
          'check --s3-endpoint and --s3-addressing',
        );
      }
      for (const file of elements(xml, 'Contents')) keys.push(textOf(file, 'Key'));
      for (const inner of elements(xml, 'CommonPrefixes')) keys.push(textOf(inner, 'Prefix').slice(0, -1));
      token = textOf(xml, 'NextContinuationToken');
      // An incomplete listing would be mistaken for the whole log.
      if (token === '' && textOf(xml, 'IsTruncated') === 'true') {
        throw refused(
          `${this.#bucket.address.endpoint.origin} lists only the first ${keys.length} files of ${this.url}/${folder}`,
          'use a server that supports ListObjectsV2, or copy the archive to a directory',
        );
      }
    } while (token !== '');
    return keys.map((key) => key.slice(prefix.length));
  }

  async *read(name: string): AsyncIterable<Buffer> {
    try {
      for (let offset = 0, size = 1; offset < size;) {
        const { headers, body } = await this.#bucket.send('GET', this.#prefix + name, {
          headers: { Range: `bytes=${offset}-${offset + PART_BYTES - 1}` },
        });
        if (body.length === 0) return;
        size = Number(headers['content-range']?.split('/')[1] ?? body.length);
        offset += body.length;
        yield body;
      }
    } catch (error) {
      // An empty file has no range.
      if (hasCode(error, 'InvalidRange')) return;
      throw hasCode(error, 'NoSuchKey') ? new MissingFile(this, name) : error;
    }
  }

  async write(name: string, chunks: Chunks, estimatedBytes = 0): Promise<void> {
    const key = this.#prefix + name;
    const partBytes = Math.max(PART_BYTES, Math.ceil(estimatedBytes / PARTS_PLANNED));
    const parts: string[] = [];
    let uploadId = '';
    try {
      for await (const body of inParts(chunks, partBytes)) {
        if (parts.length === 0 && body.length < partBytes) return await this.#put(key, body);
        if (body.length === 0) break;
        uploadId ||= await this.#beginUpload(key);
        const partNumber = String(parts.length + 1);
        const { headers } = await this.#bucket.send('PUT', key, { query: { partNumber, uploadId }, body });
        parts.push(`<Part><PartNumber>${partNumber}</PartNumber><ETag>${headers.etag}</ETag></Part>`);
      }
      const body = Buffer.from(`<CompleteMultipartUpload>${parts.join('')}</CompleteMultipartUpload>`);
      await this.#bucket.send('POST', key, {
        query: { uploadId },
        headers: { 'Content-Type': 'application/xml' },
        body,
      });
    } catch (error) {
      // If this fails too, `removeUnfinished` does it later.
      if (uploadId !== '') await Promise.allSettled([this.#delete(key, { uploadId })]);
      throw error;
    }
  }

  async remove(name: string): Promise<void> {
    await this.#delete(this.#prefix + name, {});
  }

  async removeUnfinished(folder: string): Promise<void> {
    const prefix = this.#prefix + folder;
    const { body } = await this.#bucket.send('GET', '', { query: { uploads: '', prefix } });
    for (const upload of elements(body.toString(), 'Upload')) {
      const key = textOf(upload, 'Key');
      const isAbandoned = Date.now() - Date.parse(textOf(upload, 'Initiated')) > ABANDONED_MS;
      if (isAbandoned && key.startsWith(prefix))
        await this.#delete(key, { uploadId: textOf(upload, 'UploadId') });
    }
  }

  /**
   * Stores an object and checks that the server confirms the requested encryption. The archiver writes a
   * small log file first, so this check also protects multipart uploads.
   */
  async #put(key: string, body: Buffer): Promise<void> {
    const { headers } = await this.#bucket.send('PUT', key, { headers: this.#encryption, body });
    const wanted = this.#encryption[ENCRYPTION_HEADER];
    if (wanted === undefined || headers[ENCRYPTION_HEADER] === wanted) return;
    await this.#delete(key, {});
    throw refused(
      `${this.#bucket.address.endpoint.origin} did not confirm encryption with ${wanted}, so the file was deleted`,
      'turn on encryption at the server, or omit --s3-sse',
    );
  }

  async #beginUpload(key: string): Promise<string> {
    const request = { query: { uploads: '' }, headers: this.#encryption };
    return textOf((await this.#bucket.send('POST', key, request)).body.toString(), 'UploadId');
  }

  async #delete(key: string, query: Readonly<Record<string, string>>): Promise<void> {
    try {
      await this.#bucket.send('DELETE', key, { query });
    } catch (error) {
      if (!hasCode(error, 'NoSuchKey') && !hasCode(error, 'NoSuchUpload')) throw error;
    }
  }
}

/**
 * Yields full parts, then the remainder, which may be empty. Each part is valid until the next one is
 * requested.
 */
async function* inParts(chunks: Chunks, partBytes: number): AsyncIterable<Buffer> {
  const part = Buffer.allocUnsafeSlow(partBytes);
  let filled = 0;
  for await (let chunk of chunks) {
    while (filled + chunk.length >= partBytes) {
      part.set(chunk.subarray(0, partBytes - filled), filled);
      chunk = chunk.subarray(partBytes - filled);
      filled = 0;
      yield part;
    }
    part.set(chunk, filled);
    filled += chunk.length;
  }
  yield part.subarray(0, filled);
}

function hasCode(error: unknown, code: string): boolean {
  return error instanceof CommandFailure && error.problem === code;
}
