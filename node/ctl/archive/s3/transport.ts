/** Sends requests to S3 and STS: with time limits, and again after failures that may pass. */
import http, { type IncomingMessage, type OutgoingHttpHeaders } from 'node:http';
import https from 'node:https';
import { setTimeout as pause } from 'node:timers/promises';
import type { SecureContextOptions } from 'node:tls';
import type { HttpResponse } from '../../../src/admin-api/http-client.ts';
import { EXIT } from '../../../src/cli/exit-code.ts';
import { CommandFailure, unreachable } from '../../../src/cli/failure.ts';
import { readBody } from '../../../src/admin-api/response-body.ts';
import { textOf } from './xml.ts';

/** Together well below the 30 s for which a replica waits for the reader of a backup. */
const RETRY_DELAYS_MS = [100, 400, 1_500, 4_000];
/** Without a byte in either direction. */
const SILENCE_MS = 20_000;
/** To join the parts of a large file, a server may take minutes, in which it sends spaces. */
const REQUEST_MS = 10 * 60_000;
const PASSING_CODES = new Set(['RequestTimeout', 'SlowDown', 'InternalError', 'IDPCommunicationError']);

const HINTS: Readonly<Record<string, string>> = {
  NoSuchBucket: 'create the bucket, or correct its name',
  InvalidAccessKeyId: 'check AWS_ACCESS_KEY_ID',
  SignatureDoesNotMatch: 'check AWS_SECRET_ACCESS_KEY',
  AccessDenied: 'give these keys the permissions that docs/backups.md lists',
  PermanentRedirect: 'name the region of the bucket by --s3-region',
  AuthorizationHeaderMalformed: 'name the region of the bucket by --s3-region',
  RequestTimeTooSkewed: 'set the clock of this machine',
};

export interface HttpRequest {
  readonly method: string;
  readonly url: URL;
  readonly headers: OutgoingHttpHeaders;
  readonly body: Uint8Array;
}

export class Transport {
  readonly #tls: SecureContextOptions;
  readonly #signal: AbortSignal;

  constructor(tls: SecureContextOptions, signal: AbortSignal) {
    this.#tls = tls;
    this.#signal = signal;
  }

  /**
   * `prepare` makes the request for each attempt. Throws `CommandFailure`, whose `problem` is the server's
   * code of the error.
   */
  async send(prepare: () => Promise<HttpRequest>): Promise<HttpResponse> {
    for (let attempt = 0; ; attempt += 1) {
      const outcome = await this.#attempt(await prepare());
      if (!(outcome instanceof CommandFailure)) return outcome;
      const delayMs = RETRY_DELAYS_MS[attempt];
      if (outcome.exitCode !== EXIT.unreachable || delayMs === undefined) throw outcome;
      await pause(delayMs, undefined, { signal: this.#signal });
    }
  }

  async #attempt(request: HttpRequest): Promise<HttpResponse | CommandFailure> {
    const { method, url, headers, body } = request;
    const sent = (url.protocol === 'https:' ? https : http).request(url, {
      method,
      headers,
      ...this.#tls,
      signal: this.#signal,
      timeout: SILENCE_MS,
    });
    const late = setTimeout(
      () => sent.destroy(new Error(`not complete within ${REQUEST_MS} ms`)),
      REQUEST_MS,
    );
    sent.on('timeout', () => sent.destroy(new Error(`silent for ${SILENCE_MS} ms`)));
    try {
      const message = await new Promise<IncomingMessage>((resolve, reject) => {
        sent.on('response', resolve).on('error', reject).end(body);
      });
      const answer = {
        status: message.statusCode ?? 0,
        headers: message.headers,
        body: await readBody(message),
      };
      return failureIn(request, answer) ?? answer;
    } catch (error) {
      this.#signal.throwIfAborted();
      const { code = '', message } = error as NodeJS.ErrnoException;
      if (!/CERT|UNABLE_TO_VERIFY/.test(code))
        return unreachable(url.origin, message || code, 'check --s3-endpoint and the network');
      return new CommandFailure(
        EXIT.refused,
        `the certificate of ${url.origin} is not trusted: ${code}`,
        'name its CA by --s3-ca-file',
      );
    } finally {
      clearTimeout(late);
    }
  }
}

function failureIn({ method, url }: HttpRequest, { status, body }: HttpResponse): CommandFailure | undefined {
  // The request that completes an upload can fail after its status 200 was sent.
  if (status < 300 && !(method === 'POST' && body.includes('<Error>'))) return undefined;
  const xml = body.toString();
  const problem = textOf(xml, 'Code');
  const mayPass =
    (status >= 500 && status !== 501) || status === 408 || status === 429 || PASSING_CODES.has(problem);
  const reason = problem === '' ? `status ${status}` : `${problem} (${textOf(xml, 'Message')})`;
  return new CommandFailure(
    mayPass ? EXIT.unreachable : EXIT.refused,
    `${method} ${url.origin}${url.pathname} failed: ${reason}`,
    HINTS[problem],
    { problem },
  );
}
