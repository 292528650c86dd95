/** Parses the request headers with which a standby reads the log. All functions throw `InvalidInput`. */
import type { IncomingMessage } from 'node:http';
import { STANDBY_HEADER } from '../../../lib/admin-api/log-headers.ts';
import { parseClusterId } from '../../../lib/admin-api/request-fields.ts';
import { integerParameter } from '../http/transport/query.ts';

export function integerHeader({ headers }: IncomingMessage, name: string, max: number): number | undefined {
  const text = headers[name];
  return text === undefined ? undefined : integerParameter(new Map([[name, String(text)]]), name, 0, max, 0);
}

/** Returns the cluster ID of the standby that sent the request, if it has named itself. */
export function standbyOf({ headers }: IncomingMessage): string | undefined {
  const text = headers[STANDBY_HEADER];
  return text === undefined ? undefined : parseClusterId(text, STANDBY_HEADER);
}
