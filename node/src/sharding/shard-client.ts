/** Sends requests to the admin ports of other shards, with this replica's credentials and TLS files. */
import { HttpClient, type HttpRequest, type HttpResponse } from '../../lib/admin-api/http-client.ts';
import { sendToPeer } from '../../lib/admin-api/peer-request.ts';
import type { SecretFile } from '../auth/secret-file.ts';
import { RELAYED_MESSAGE_BYTES_MAX } from '../pubsub/limits.ts';
import type { Tls } from '../../lib/tls/tls.ts';

/** The largest response is a pub/sub message with its cursors. */
const BODY_BYTES_MAX = RELAYED_MESSAGE_BYTES_MAX + 1024;
/** One connection polls, and one relays messages or reads the log of a split's source. */
const IDLE_SOCKETS_MAX = 2;
/** How much of an error response is quoted. */
const QUOTED_BYTES_MAX = 300;

export interface ShardCredentials {
  readonly secrets: Pick<SecretFile, 'current'> | undefined;
  readonly tls: Tls | undefined;
}

export class RefusedByShard extends Error {
  readonly status: number;

  constructor({ status, body }: HttpResponse) {
    super(`HTTP status ${status}: ${body.toString('utf8', 0, QUOTED_BYTES_MAX).trim()}`);
    this.status = status;
  }
}

export class ShardClient {
  readonly #credentials: ShardCredentials;
  readonly #http = new HttpClient({
    keepAlive: true,
    idleSocketsMax: IDLE_SOCKETS_MAX,
    bodyBytesMax: BODY_BYTES_MAX,
  });

  constructor(credentials: ShardCredentials) {
    this.#credentials = credentials;
  }

  /** `address` is `HOST:PORT`. Throws unless the response has a status of success. */
  async send(address: string, request: HttpRequest): Promise<HttpResponse> {
    const { secrets, tls } = this.#credentials;
    const [, host, port] = /^\[?(.+?)\]?:(\d+)$/.exec(address) ?? [];
    if (host === undefined) throw new Error('the address must have the form HOST:PORT');
    const target = { host, port: Number(port), tls, secrets: secrets?.current };
    const accepted = await sendToPeer(this.#http, target, request);
    if (accepted === undefined)
      throw new Error(
        'the credentials were rejected; all shards must have the same cluster secret, or without one the same passwords',
      );
    if (accepted.response.status >= 300) throw new RefusedByShard(accepted.response);
    return accepted.response;
  }

  close(): void {
    this.#http.close();
  }
}
