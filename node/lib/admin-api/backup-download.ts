/** The client of `GET /v1/backup`, for paxosctl, the archiver, seeding and the kubectl plugin. */
import type { IncomingMessage } from 'node:http';
import { DIVERGED_BACKUP_HEADER } from './divergence.ts';
import type { HttpRequest } from './http-client.ts';
import { RETAIN_HEADER, STANDBY_HEADER } from './log-headers.ts';

/** In a request, it asks for a backup at the slot of a content check. The response has it if that worked. */
export const CONTENT_CHECK_HEADER = 'paxoskv-content-check';

export interface BackupRequest {
  /** Asks for a backup at the slot of a content check, so that all replicas can confirm its data. */
  readonly withContentCheck?: boolean;
  /** The cluster ID of a standby, for which the replica then retains its log from the backup on. */
  readonly retainFor?: string;
  /** Without it, a replica that has diverged refuses. */
  readonly acceptsDiverged?: boolean;
  /** The longest wait for a chunk. The time that the consumer takes does not count. */
  readonly silenceMs?: number;
}

export interface BackupStream {
  readonly cluster: string;
  readonly slot: number;
  /** The log time of that slot. */
  readonly timeMs: number;
  /** It is 0 if the replica gives no estimate. */
  readonly estimatedBytes: number;
  /** Whether the backup was taken at the slot of a content check. */
  readonly isChecked: boolean;
  /** The unverified snapshot. The iteration throws `BackupInterrupted` if it does not arrive completely. */
  readonly chunks: AsyncIterable<Buffer>;
  /** Ends the download. This is needed only if `chunks` may not have been iterated. */
  close(): void;
}

/** The connection broke or fell silent during a backup. */
export class BackupInterrupted extends Error {
  override readonly name = 'BackupInterrupted';

  constructor(cause: Error) {
    super(cause.message, { cause });
  }
}

/** `send` reaches the admin port of the replica, and must throw unless the status of the response is 200. */
export async function openBackup(
  send: (request: Pick<HttpRequest, 'path' | 'headers'>) => Promise<IncomingMessage>,
  { withContentCheck = false, retainFor, acceptsDiverged = false, silenceMs }: BackupRequest = {},
): Promise<BackupStream> {
  const response = await send({
    path: '/v1/backup',
    headers: {
      ...(withContentCheck && { [CONTENT_CHECK_HEADER]: 'true' }),
      ...(acceptsDiverged && { [DIVERGED_BACKUP_HEADER]: 'true' }),
      ...(retainFor !== undefined && { [RETAIN_HEADER]: '1', [STANDBY_HEADER]: retainFor }),
    },
  });
  const { headers } = response;
  return {
    cluster: String(headers['paxoskv-cluster'] ?? ''),
    slot: Number(headers['paxoskv-slot']),
    timeMs: Number(headers['paxoskv-time']),
    estimatedBytes: Number(headers['paxoskv-estimated-bytes'] ?? 0),
    isChecked: headers[CONTENT_CHECK_HEADER] === 'true',
    chunks: chunksOf(response, silenceMs),
    close: () => void response.destroy(),
  };
}

async function* chunksOf(response: IncomingMessage, silenceMs: number | undefined): AsyncGenerator<Buffer> {
  const giveUp = (): void => void response.destroy(new Error(`no data received for ${silenceMs} ms`));
  const watch = (): NodeJS.Timeout | undefined =>
    silenceMs === undefined ? undefined : setTimeout(giveUp, silenceMs);
  let silence = watch();
  try {
    for await (const chunk of response as AsyncIterable<Buffer>) {
      clearTimeout(silence);
      yield chunk;
      silence = watch();
    }
  } catch (cause) {
    throw new BackupInterrupted(cause as Error);
  } finally {
    clearTimeout(silence);
  }
}
