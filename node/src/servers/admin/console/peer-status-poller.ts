/** Polls the other members for their status, using the credentials and the TLS files of this replica. */
import { HttpClient } from '../../../../lib/admin-api/http-client.ts';
import { sendToPeer } from '../../../../lib/admin-api/peer-request.ts';
import type { MemberStatus } from '../../../../lib/admin-api/replica-status.ts';
import type { Secret } from '../../../auth/secret.ts';
import type { AdminCredentials } from '../../../auth/admin-credentials.ts';
import type { Tls } from '../../../../lib/tls/tls.ts';
import type { Asked } from './cluster-view.ts';
import { parseConsoleStatus } from './console-status.ts';

/** A replica responds from memory, so the timeout can be shorter than the polling interval. */
const TIMEOUT_MS = 800;
const TIMED_OUT = `no response within ${TIMEOUT_MS} ms`;
/** A busy replica may miss this many polls in a row before it is shown as silent. */
const MISSED_POLLS_MAX = 2;
/** A status with 64 members and all events is smaller than 64 KiB. */
const BODY_BYTES_MAX = 1024 * 1024;

const PATH = '/console/self';

export interface PeerStatusPollerOptions {
  readonly credentials: AdminCredentials;
  readonly tls: Tls | undefined;
}

class PolledMember {
  latest: Asked | undefined;
  missed = 0;
  /** The secret that the member accepted last. It is tried first. */
  secret: Secret | undefined;
}

export class PeerStatusPoller {
  readonly #options: PeerStatusPollerOptions;
  readonly #http = new HttpClient({ keepAlive: true, bodyBytesMax: BODY_BYTES_MAX });
  readonly #members = new Map<string, PolledMember>();

  constructor(options: PeerStatusPollerOptions) {
    this.#options = options;
  }

  /** Resolves when every member has responded or timed out. */
  async ask(members: readonly MemberStatus[]): Promise<ReadonlyMap<string, Asked>> {
    for (const id of this.#members.keys()) {
      if (!members.some((member) => member.id === id)) this.#members.delete(id);
    }
    await Promise.all(members.map((member) => this.#poll(member)));
    const answers = new Map<string, Asked>();
    for (const [id, { latest }] of this.#members) if (latest !== undefined) answers.set(id, latest);
    return answers;
  }

  /** Closes the connections and discards all results. */
  reset(): void {
    this.#http.close();
    this.#members.clear();
  }

  async #poll(member: MemberStatus): Promise<void> {
    const polled = this.#members.get(member.id) ?? new PolledMember();
    this.#members.set(member.id, polled);
    const result = await this.#fetchStatus(member, polled);
    const isMissed = result.kind === 'silent' && result.why === TIMED_OUT;
    polled.missed = isMissed ? polled.missed + 1 : 0;
    if (!isMissed || polled.missed > MISSED_POLLS_MAX || polled.latest === undefined) polled.latest = result;
  }

  async #fetchStatus(member: MemberStatus, polled: PolledMember): Promise<Asked> {
    const { host, adminPort: port } = member.addresses;
    const secrets = this.#options.credentials.current.toSorted(
      (a, b) => Number(b === polled.secret) - Number(a === polled.secret),
    );
    const target = { host, port, tls: this.#options.tls, secrets };
    // The attempts with all secrets share one deadline.
    const deadline = AbortSignal.timeout(TIMEOUT_MS);
    try {
      const accepted = await sendToPeer(this.#http, target, { path: PATH, signal: deadline });
      if (accepted === undefined) return { kind: 'refused', why: 'it answers 401' };
      const { response, secret } = accepted;
      polled.secret = secret;
      return response.status === 200
        ? { kind: 'answer', status: parseConsoleStatus(JSON.parse(response.body.toString('utf8'))) }
        : { kind: 'silent', why: `it returns HTTP status ${response.status}` };
    } catch (error) {
      return { kind: 'silent', why: deadline.aborted ? TIMED_OUT : reasonOf(error) };
    }
  }
}

export function reasonOf(error: unknown): string {
  const { code, message } = error as NodeJS.ErrnoException;
  return code === 'ECONNREFUSED' ? 'no process listens at its address' : (code ?? message);
}
