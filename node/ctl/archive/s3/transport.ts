/** Sends requests to S3 and to token services, with timeouts and with retries after transient failures. */
import http, { type OutgoingHttpHeaders } from 'node:http';
import https from 'node:https';
import type { Duplex } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import type { SecureContextOptions } from 'node:tls';
import type { HttpResponse } from '../../../lib/admin-api/http-client.ts';
import { EXIT } from '../../../lib/cli/exit-code.ts';
import { CommandFailure, refused, unreachable } from '../../../lib/cli/failure.ts';
import { readBody } from '../../../lib/admin-api/response-body.ts';
import type { Proxies, TunnelOptions } from './proxies.ts';
import { textOf } from './xml.ts';

/** The total is well below the 30 s that a replica waits for the reader of a backup. */
const RETRY_DELAYS_MS = [100, 400, 1_500, 4_000];
/** The timeout for a connection with no traffic in either direction. */
const SILENCE_MS = 20_000;
/** A server may take minutes to assemble the parts of a large file, and sends spaces during that time. */
const REQUEST_MS = 10 * 60_000;
/**
 * The error codes of transient failures. They apply regardless of the HTTP status, because the request that
 * completes an upload reports them with status 200.
 */
const PASSING_CODES = new Set([
  'InternalError',
  'ServiceUnavailable',
  'SlowDown',
  'RequestTimeout',
  'OperationAborted',
  'RequestLimitExceeded',
  'Throttling',
  'ThrottlingException',
  'KMS.ThrottlingException',
  'KMS.KMSInternalException',
]);

const HINTS: Readonly<Record<string, string>> = {
  NoSuchBucket: 'create the bucket, or correct its name',
  InvalidAccessKeyId: 'check AWS_ACCESS_KEY_ID',
  SignatureDoesNotMatch: 'check AWS_SECRET_ACCESS_KEY',
  AccessDenied:
    'give these keys the permissions that docs/operate/backups.md lists, and use --s3-sse if the bucket requires encryption',
  'KMS.NotFoundException': 'check --s3-sse-kms-key-id: the key must be in the region of the bucket',
  'KMS.DisabledException': 'enable the key in KMS',
  PermanentRedirect: 'specify the region of the bucket with --s3-region',
  AuthorizationHeaderMalformed: 'specify the region of the bucket with --s3-region',
  RequestTimeTooSkewed: 'correct the clock of this machine',
};

export interface HttpRequest {
  readonly method: string;
  readonly url: URL;
  readonly headers: OutgoingHttpHeaders;
  readonly body: Uint8Array;
}

interface Service {
  /** Finds the failure that a response reports. */
  readonly failureIn: (request: HttpRequest, response: HttpResponse) => CommandFailure | undefined;
  /** The setting that names its address. */
  readonly setting: string;
}

const S3: Service = { failureIn, setting: '--s3-endpoint' };
/** The SDK reads these responses. */
const TOKEN_SERVICE: Service = { failureIn: () => undefined, setting: 'AWS_ENDPOINT_URL_STS' };

export class Transport {
  readonly #tls: SecureContextOptions;
  readonly #proxies: Proxies;
  readonly #signal: AbortSignal;

  constructor(tls: SecureContextOptions, proxies: Proxies, signal: AbortSignal) {
    this.#tls = tls;
    this.#proxies = proxies;
    this.#signal = signal;
  }

  /**
   * `prepare` builds the request for each attempt. Throws `CommandFailure`, whose `problem` is the server's
   * error code.
   */
  async send(prepare: () => Promise<HttpRequest>): Promise<HttpResponse> {
    return await this.#repeat(S3, prepare);
  }

  /** Resolves with a response of any status. Throws `CommandFailure` if there is none. */
  async sendToTokenService(request: HttpRequest): Promise<HttpResponse> {
    return await this.#repeat(TOKEN_SERVICE, () => Promise.resolve(request));
  }

  async #repeat(service: Service, prepare: () => Promise<HttpRequest>): Promise<HttpResponse> {
    for (let attempt = 0; ; attempt += 1) {
      const outcome = await this.#attempt(service, await prepare());
      if (!(outcome instanceof CommandFailure)) return outcome;
      const delayMs = RETRY_DELAYS_MS[attempt];
      if (outcome.exitCode !== EXIT.unreachable || delayMs === undefined) throw outcome;
      await pause(delayMs, undefined, { signal: this.#signal });
    }
  }

  async #attempt(service: Service, request: HttpRequest): Promise<HttpResponse | CommandFailure> {
    const proxy = this.#proxies.proxyFor(request.url);
    try {
      const answer = await exchange(request, { ...this.#tls, agent: proxy?.agent }, this.#signal);
      return service.failureIn(request, answer) ?? answer;
    } catch (error) {
      this.#signal.throwIfAborted();
      return connectionFailure(error as Error, request.url, service, proxy?.origin);
    }
  }
}

/**
 * A request that waits for a tunnel has no socket, so Node.js neither times it out nor reports that it was
 * destroyed. That is why the limits reject the promise themselves.
 */
async function exchange(
  { method, url, headers, body }: HttpRequest,
  options: TunnelOptions,
  signal: AbortSignal,
): Promise<HttpResponse> {
  signal.throwIfAborted();
  let tunnel: Duplex | undefined;
  const onTunnel = (socket: Duplex): void => void (tunnel = socket);
  const settings: TunnelOptions = { ...options, method, headers, timeout: SILENCE_MS, onTunnel };
  const sent = (url.protocol === 'https:' ? https : http).request(url, settings);
  const { promise, resolve, reject } = Promise.withResolvers<HttpResponse>();
  const giveUp = (reason: string): void => {
    reject(new Error(reason));
    sent.destroy();
    tunnel?.destroy();
  };
  const onSilence = (): void => giveUp(`no data received for ${SILENCE_MS} ms`);
  const onAbort = (): void => giveUp('aborted');
  const connecting = setTimeout(onSilence, SILENCE_MS);
  const late = setTimeout(() => giveUp(`not complete within ${REQUEST_MS} ms`), REQUEST_MS);
  signal.addEventListener('abort', onAbort);
  try {
    sent.on('socket', () => clearTimeout(connecting));
    sent.on('response', (message) => {
      const status = message.statusCode ?? 0;
      readBody(message).then((bytes) => resolve({ status, headers: message.headers, body: bytes }), reject);
    });
    sent.on('timeout', onSilence).on('error', reject).end(body);
    return await promise;
  } finally {
    clearTimeout(connecting);
    clearTimeout(late);
    signal.removeEventListener('abort', onAbort);
  }
}

function connectionFailure(
  { code = '', message, statusCode }: NodeJS.ErrnoException & { statusCode?: number },
  { origin }: URL,
  { setting }: Service,
  proxy: string | undefined,
): CommandFailure {
  if (/CERT|UNABLE_TO_VERIFY/.test(code))
    return refused(
      `the certificate of ${origin} is not trusted: ${code}`,
      'specify its CA with --s3-ca-file',
    );
  if (proxy === undefined) return unreachable(origin, message || code, `check ${setting} and the network`);
  const hint = `check ${setting}, HTTPS_PROXY and NO_PROXY`;
  if (statusCode !== undefined && statusCode < 500)
    return refused(`the proxy ${proxy} refuses to connect to ${origin}: status ${statusCode}`, hint);
  // The message of a failed tunnel has the URL of the proxy, with its password.
  const reason = message.replaceAll(/\/\/\S*@/g, '//') || code;
  return unreachable(`${origin} through the proxy ${proxy}`, reason, hint);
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
