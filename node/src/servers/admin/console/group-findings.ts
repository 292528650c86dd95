/** Collects the findings about sharding from all members, when the page asks for them. */
import { hostAndPort } from '../../../../lib/addresses.ts';
import { HttpClient } from '../../../../lib/admin-api/http-client.ts';
import { sendToPeer } from '../../../../lib/admin-api/peer-request.ts';
import {
  type ClusterFindings,
  FINDINGS_ROUTE,
  type FindingsAnswer,
  mergeFindings,
  NO_FINDINGS_ROUTE,
  parseReplicaFindings,
  type ReplicaFindings,
} from '../../../../lib/admin-api/sharding-findings.ts';
import type { PeerStatus, ReplicaStatus } from '../../../replica/replica-api.ts';
import { type PeerStatusPollerOptions, reasonOf } from './peer-status-poller.ts';

/** A replica responds from memory. */
const TIMEOUT_MS = 2_000;
/** A full table is smaller than this, even if all of its names need escapes. */
const BODY_BYTES_MAX = 4 * 1024 * 1024;

export async function collectFindings(
  { id, members }: ReplicaStatus,
  own: ReplicaFindings,
  access: PeerStatusPollerOptions,
): Promise<ClusterFindings> {
  const http = new HttpClient({ keepAlive: false, bodyBytesMax: BODY_BYTES_MAX });
  const answers = members.map(async ({ id: member, addresses }): Promise<FindingsAnswer> => ({
    replica: hostAndPort(addresses.host, addresses.adminPort),
    ...(member === id ? own : await ask(http, addresses, access)),
  }));
  return mergeFindings(await Promise.all(answers));
}

async function ask(
  http: HttpClient,
  { host, adminPort: port }: PeerStatus['addresses'],
  { tls, credentials }: PeerStatusPollerOptions,
): Promise<ReplicaFindings | { readonly problem: string }> {
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  try {
    const target = { host, port, tls, secrets: credentials.current };
    const response = (await sendToPeer(http, target, { path: FINDINGS_ROUTE, signal }))?.response;
    if (response?.status === 200) return parseReplicaFindings(JSON.parse(response.body.toString('utf8')));
    const status = response?.status ?? 401;
    return { problem: status === 404 ? NO_FINDINGS_ROUTE : `it returns HTTP status ${status}` };
  } catch (error) {
    return { problem: signal.aborted ? `no response within ${TIMEOUT_MS} ms` : reasonOf(error) };
  }
}
