/** A request from one replica to the admin port of another, in its own group or in another shard. */
import type { ConnectionOptions } from 'node:tls';
import type { HttpClient, HttpRequest, HttpResponse } from './http-client.ts';

export interface PeerTarget<Secret> {
  readonly host: string;
  readonly port: number;
  readonly tls:
    | { readonly allowsPlaintext: boolean; dialOptions(host: string): ConnectionOptions }
    | undefined;
  /** The cluster secrets in the order in which they are tried, or undefined if the cluster has none. */
  readonly secrets: readonly Secret[] | undefined;
}

/**
 * While the cluster secret is being replaced, a replica may accept only one of the two. Returns the response
 * together with the accepted secret, or undefined if the replica rejects all of them.
 */
export async function sendToPeer<Secret extends { reveal(): string }>(
  http: HttpClient,
  { host, port, tls, secrets }: PeerTarget<Secret>,
  request: HttpRequest,
): Promise<{ readonly response: HttpResponse; readonly secret: Secret | undefined } | undefined> {
  const target = { host, port, tls: tls?.dialOptions(host), plaintextFallback: tls?.allowsPlaintext };
  for (const secret of secrets ?? [undefined]) {
    const response = await http.send({ ...target, secret: secret?.reveal() }, request);
    if (response.status !== 401) return { response, secret };
  }
  return undefined;
}
