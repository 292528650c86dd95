/** The HTTP ports of a cluster. Requests go to the one that answered last, and to the next one when it fails. */
import { base64Of, byteText } from './entry.ts';
import { checkDuration, type Outcome, PaxosKVError } from './error.ts';

export interface ClientOptions {
  /** Such as `http://10.0.0.1:8379`. A path is kept, for replicas behind a proxy. */
  readonly endpoints: readonly string[];
  readonly user?: string;
  readonly password?: string;
  /** For how long a request is repeated while the cluster is unavailable; 30 s by default. */
  readonly timeoutMs?: number;
}

export interface Question {
  readonly method?: string;
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array<ArrayBuffer> | string;
  /** When to try the next endpoint, if that is to be sooner than usual. */
  readonly attemptMs?: number | undefined;
}

export interface Answer {
  readonly headers: Headers;
  readonly body: Uint8Array;
}

/** What `GET /v1/replica` answers. */
export interface ReplicaStatus {
  readonly id: string;
  readonly release: string;
  readonly role: string;
  /** The id of the leader that it knows. */
  readonly leader: string | null;
  readonly ready: boolean;
  readonly revision: number;
}

const TIMEOUT_MS = 30_000;
/** A replica answers within 1.8 s, even without a quorum. The rest is for long values. */
export const ATTEMPT_MS = 5_000;
/** A fraction of an election. */
const PAUSE_MS = 100;

export class Endpoints {
  readonly urls: readonly string[];
  readonly timeoutMs: number;
  readonly #headers: Record<string, string> = {};
  #current = 0;

  constructor({ endpoints, user, password, timeoutMs = TIMEOUT_MS }: ClientOptions) {
    // `fetch` would refuse both, with the password in its error.
    if (/\/\/[^/]*@/.test(String(endpoints)))
      throw new TypeError('endpoints must have no user or password: give these as options');
    if (user === undefined && /[\r\n]./.test(password ?? ''))
      throw new TypeError('password must be one line: take the first line of a password file');
    const isValid =
      Array.isArray(endpoints) &&
      endpoints.length > 0 &&
      endpoints.every((url: string) => /^https?:\/\//.test(url) && URL.canParse(url));
    if (!isValid)
      throw new TypeError(
        `endpoints must be a list of URLs such as http://127.0.0.1:8379: it is ${JSON.stringify(endpoints)}`,
      );
    this.urls = [...new Set(endpoints.map((url: string) => url.replace(/\/$/, '')))];
    this.timeoutMs = checkDuration('timeoutMs', timeoutMs, 1);
    if (user !== undefined) this.#headers['Authorization'] = `Basic ${base64Of(`${user}:${password ?? ''}`)}`;
    else if (password !== undefined) this.#headers['Authorization'] = `Bearer ${byteText(password)}`;
  }

  get current(): string {
    return this.urls[this.#current] as string;
  }

  /** Pauses, and returns the endpoint to try after this one. */
  async after(url: string): Promise<string> {
    const next = this.#leave(url);
    await new Promise((resolve) => setTimeout(resolve, PAUSE_MS * (0.5 + Math.random())));
    return next;
  }

  /** Returns the next endpoint, at which later requests begin. */
  #leave(url: string): string {
    const next = (this.urls.indexOf(url) + 1) % this.urls.length;
    if (this.current === url) this.#current = next;
    return this.urls[next] as string;
  }

  /** Repeats a read, or a write with an `Idempotency-Key`, until it is answered. The outcome of its error is that of all attempts. */
  async ask(question: Question, deadlineMs = performance.now() + this.timeoutMs): Promise<Answer> {
    let outcome: Outcome = 'not-done';
    for (let url = this.current; ; url = await this.after(url)) {
      const answer = await this.attempt(url, question);
      if (!(answer instanceof PaxosKVError)) return answer;
      if (answer.outcome === 'done') throw answer;
      const isUnavailable = answer.code === 'unavailable';
      if (isUnavailable) this.#leave(url);
      if (
        isUnavailable &&
        answer.outcome === 'unknown' &&
        question.headers?.['Idempotency-Key'] !== undefined
      )
        outcome = 'unknown';
      if (!isUnavailable || performance.now() >= deadlineMs)
        throw new PaxosKVError(answer.code, answer.message, outcome);
    }
  }

  async attempt(
    url: string,
    { attemptMs = ATTEMPT_MS, ...question }: Question,
  ): Promise<Answer | PaxosKVError> {
    try {
      const response = await this.open(
        url,
        question,
        AbortSignal.timeout(Math.min(ATTEMPT_MS, this.timeoutMs, attemptMs)),
      );
      return { headers: response.headers, body: new Uint8Array(await response.arrayBuffer()) };
    } catch (error) {
      return failureAt(url, error);
    }
  }

  async status(url: string): Promise<ReplicaStatus | PaxosKVError> {
    const answer = await this.attempt(url, { path: '/v1/replica' });
    return answer instanceof PaxosKVError ? answer : (jsonOf(answer) as ReplicaStatus);
  }

  /** Resolves when the head of a successful response has come. */
  async open(url: string, { path, headers, ...rest }: Question, signal: AbortSignal): Promise<Response> {
    const response = await fetch(url + path, { ...rest, headers: { ...this.#headers, ...headers }, signal });
    // A web server may answer every unknown path with its start page.
    if (response.ok && response.headers.get('Content-Type')?.startsWith('text/html') !== true)
      return response;
    const { status } = response;
    const text = await response.text();
    if (response.headers.get('Content-Type') !== 'application/problem+json') {
      const message = `${url} answered ${status}, and not as a replica does: ${text.slice(0, 100)}`;
      throw new PaxosKVError(status >= 500 ? 'unavailable' : 'bad-response', message, 'unknown');
    }
    const { type, detail, outcome } = JSON.parse(text) as { type: string; detail: string; outcome?: Outcome };
    const code = status === 503 || status === 504 ? 'unavailable' : type.slice(type.lastIndexOf('/') + 1);
    throw new PaxosKVError(code, `${url}: ${detail}`, outcome);
  }
}

/** For what `open`, or reading its response, has thrown. */
export function failureAt(url: string, error: unknown): PaxosKVError {
  if (error instanceof PaxosKVError) return error;
  // Node.js tells the reason in the cause, browsers not at all.
  const { cause } = error as { cause?: Error & { code?: string } };
  const outcome = cause?.code === 'ECONNREFUSED' ? 'not-done' : 'unknown';
  return new PaxosKVError('unavailable', `${url} does not answer: ${String(cause ?? error)}`, outcome);
}

export function jsonOf({ body }: Answer): unknown {
  return JSON.parse(new TextDecoder().decode(body));
}
