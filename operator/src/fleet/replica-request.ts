/** Sends a request to one replica. Users choose its image, so the operator does not trust its responses. */
import type { IncomingMessage } from 'node:http';
import { HttpClient, type HttpRequest } from '../../../node/lib/admin-api/http-client.ts';
import { targetOf } from '../replica-client/replica-client.ts';
import type { ReplicaApi } from './replica-endpoints.ts';

/** This is short enough to try several replicas before the page gives up after 3.5 s. */
const CONNECT_TIMEOUT_MS = 700;

const STATUS_MIN = 200;
const STATUS_MAX = 599;

const CLIENT = new HttpClient({ keepAlive: false });

/** Resolves when the headers of a valid response have arrived. The body has no limit of time or size. */
export async function requestReplica(endpoint: ReplicaApi, request: HttpRequest): Promise<IncomingMessage> {
  // The proxy decides for each request whether it may carry the cluster secret.
  const target = targetOf({ ...endpoint, secret: undefined });
  const response = await CLIENT.open(target, { ...request, connectTimeoutMs: CONNECT_TIMEOUT_MS });
  const { statusCode = 0 } = response;
  if (statusCode >= STATUS_MIN && statusCode <= STATUS_MAX) return response;
  response.destroy();
  throw new Error(`invalid HTTP status ${statusCode}`);
}
