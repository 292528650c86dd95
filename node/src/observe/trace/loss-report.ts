/**
 * Logs how many spans were dropped and why, and how many requests were not traced. A collector may be down
 * for minutes, so the totals are logged once a minute instead of a message for each batch.
 */
import { LogThrottle } from '../../../lib/logging/log-throttle.ts';

export class LossReport {
  /** The collector's URL without its credentials and query. */
  readonly #collector: string;
  readonly #throttle: LogThrottle;
  /** Why spans were last dropped. */
  #reason = '';

  constructor(url: string, log: (message: string) => void) {
    const { origin, pathname } = new URL(url);
    this.#collector = `${origin}${pathname}`;
    this.#throttle = new LogThrottle({
      onSuppressed: (key, count) =>
        log(
          key === 'spans'
            ? `dropped ${count} spans: ${this.#reason}`
            : `did not trace ${count} requests: too many are in flight; lower the sampling ratio`,
        ),
    });
  }

  /** `error` is why the export failed, or undefined if the export queue was full. */
  addDroppedSpans(count: number, error: Error | undefined): void {
    this.#reason =
      error === undefined
        ? 'the export queue is full'
        : `the export to ${this.#collector} failed: ${errorCode(error)}`;
    this.#throttle.count('spans', count);
  }

  /** Counts a sampled request that was not traced because too many traced requests were in flight. */
  addUntracedRequest(): void {
    this.#throttle.count('requests', 1);
  }

  /** Logs the pending totals immediately. */
  flush(): void {
    this.#throttle.flush();
  }
}

/** Only a code is logged, because the message of an error may contain the exporter's credentials. */
function errorCode(error: Error): string {
  const { code } = error as { readonly code?: unknown };
  const ownCode = typeof code === 'string' || typeof code === 'number' ? String(code) : undefined;
  const [codeInMessage] = /\bE[A-Z_]{4,}\b|\b[45]\d\d\b/.exec(error.message) ?? [];
  const text = ownCode ?? codeInMessage ?? 'no answer';
  // A gRPC port responds in HTTP/2, which the HTTP/1.1 parser rejects.
  return text.startsWith('HPE_')
    ? `${text}: the collector does not speak HTTP/1.1; its default port is 4318 for HTTP, and 4317 for gRPC`
    : text;
}
