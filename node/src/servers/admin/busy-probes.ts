/**
 * Keeps the liveness thread supplied with the answers that it gives to probes while the main thread is busy.
 * They are the answers from before the work began, with one additional header.
 */
import { STATUS_CODES } from 'node:http';
import { BUSY_HEADER } from '../../../lib/admin-api/busy-header.ts';
import type { LivenessThread } from '../../link/liveness/liveness-thread.ts';
import type { ReplicaApi } from '../../replica/replica-api.ts';
import type { Tls } from '../../../lib/tls/tls.ts';
import { livenessAnswer, type ProbeAnswer, readinessAnswer } from './status.ts';

/** Short compared with the period of any probe. */
const REFRESH_INTERVAL_MS = 100;

export class BusyProbes {
  readonly #thread: Pick<LivenessThread, 'setProbeAnswers'>;
  readonly #replica: Pick<ReplicaApi, 'status'>;
  readonly #tls: Tls | undefined;
  readonly #timer: NodeJS.Timeout;
  #sentReadiness = '';
  #sentCertificate: unknown;

  constructor(
    thread: Pick<LivenessThread, 'setProbeAnswers'>,
    replica: Pick<ReplicaApi, 'status'>,
    tls: Tls | undefined,
  ) {
    this.#thread = thread;
    this.#replica = replica;
    this.#tls = tls;
    this.#timer = setInterval(() => this.#refresh(), REFRESH_INTERVAL_MS);
    this.#refresh();
  }

  close(): void {
    clearInterval(this.#timer);
  }

  #refresh(): void {
    const status = this.#replica.status();
    const readiness = responseOf(readinessAnswer(status));
    const tls = this.#tls?.serverOptions('admin');
    if (readiness === this.#sentReadiness && tls?.cert === this.#sentCertificate) return;
    this.#sentReadiness = readiness;
    this.#sentCertificate = tls?.cert;
    const responses = new Map([
      ['/livez', responseOf(livenessAnswer(status))],
      ['/readyz', readiness],
    ]);
    this.#thread.setProbeAnswers({ responses, tls, allowsPlaintext: this.#tls?.allowsPlaintext === true });
  }
}

function responseOf({ code, body }: ProbeAnswer): string {
  const text = JSON.stringify(body);
  return (
    `HTTP/1.1 ${code} ${STATUS_CODES[code]}\r\nContent-Type: application/json\r\n${BUSY_HEADER}: true\r\n` +
    `Content-Length: ${Buffer.byteLength(text)}\r\nConnection: close\r\n\r\n${text}`
  );
}
