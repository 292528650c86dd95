/** Asks one replica for a backup, with the credentials and the time limits of paxosctl. */
import type { IncomingMessage } from 'node:http';
import { type BackupRequest, type BackupStream, openBackup } from '../../lib/admin-api/backup-download.ts';
import type { HttpRequest } from '../../lib/admin-api/http-client.ts';
import { readBody } from '../../lib/admin-api/response-body.ts';
import type { Connections } from './connections.ts';
import type { Endpoint } from './endpoint.ts';
import { problemOf, Refusal } from './problem.ts';

/** Throws `CommandFailure` if the replica is unreachable or refuses. */
export async function requestBackup(
  connections: Connections,
  endpoint: Endpoint,
  signal: AbortSignal,
  { silenceMs = connections.transferSilenceMs, ...options }: BackupRequest = {},
): Promise<BackupStream> {
  const send = async (request: HttpRequest): Promise<IncomingMessage> => {
    const response = await connections.open('admin', endpoint, { ...request, signal });
    if (response.statusCode === 200) return response;
    response.setTimeout(silenceMs, () => response.destroy(new Error(`no data received for ${silenceMs} ms`)));
    throw new Refusal(endpoint, problemOf(response.statusCode ?? 0, await readBody(response)));
  };
  return await openBackup(send, { ...options, silenceMs });
}
