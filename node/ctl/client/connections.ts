/** Sends the requests of paxosctl to replicas, with secrets and TLS. */
import { Agent, type IncomingMessage, request as requestPlainly, type RequestOptions } from 'node:http';
import { Agent as SecureAgent, request as requestSecurely } from 'node:https';
import type { SecureContextOptions } from 'node:tls';
import type { CommandLine, OptionSpec } from '../../src/cli/command-line.ts';
import { type FileName, readSecret, readTls } from './access-files.ts';
import { type Endpoint, parseEndpoints } from './endpoint.ts';
import { channelMismatch, isAnsweredPlainly, wantsTls } from './channel-mismatch.ts';
import { hintFor } from './connection-hint.ts';
import { CommandFailure, unreachable } from '../../src/cli/failure.ts';
import { bodyOf } from './response-body.ts';

export const ENDPOINTS_VARIABLE = 'PAXOSCTL_ENDPOINTS';
/** The admin ports of the cluster that `npm start` runs. */
export const LOCAL_ENDPOINTS = '127.0.0.1:9379,127.0.0.1:9380,127.0.0.1:9381';

/** The environment variable of each option. */
export const CONNECTION_VARIABLES: Readonly<Record<string, string>> = {
  endpoints: ENDPOINTS_VARIABLE,
  'cluster-secret-file': 'PAXOSCTL_CLUSTER_SECRET_FILE',
  'password-file': 'PAXOSCTL_PASSWORD_FILE',
  'tls-ca-file': 'PAXOSCTL_TLS_CA_FILE',
  'tls-cert-file': 'PAXOSCTL_TLS_CERT_FILE',
  'tls-key-file': 'PAXOSCTL_TLS_KEY_FILE',
};

export const CONNECTION_OPTIONS: readonly OptionSpec[] = [
  { name: 'endpoints', value: 'URL,...', help: 'admin ports to start from (default: those of npm start)' },
  { name: 'timeout', value: 'TIME', help: 'how long to wait for an answer', fallback: '5s' },
  { name: 'cluster-secret-file', value: 'FILE', help: 'cluster secret, for admin ports' },
  { name: 'password-file', value: 'FILE', help: 'client password' },
  { name: 'tls-ca-file', value: 'FILE', help: 'CA of the replicas' },
  { name: 'tls-cert-file', value: 'FILE', help: 'client certificate' },
  { name: 'tls-key-file', value: 'FILE', help: 'private key of the client certificate' },
].map((option) => {
  const variable = CONNECTION_VARIABLES[option.name];
  return variable === undefined ? option : { ...option, help: `${option.help} [$${variable}]` };
});

/** `admin` requires the cluster secret, `client` a password. */
export type ServerKind = 'admin' | 'client';

export interface Question {
  readonly method?: string;
  /** With its query. */
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array | string;
  /** For the headers of the answer, and for `ask` for the whole answer. */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
  /** For an address that may not belong to the cluster. */
  readonly withoutSecret?: boolean;
}

export interface Answer {
  readonly status: number;
  readonly headers: Readonly<IncomingMessage['headers']>;
  readonly body: Buffer;
}

export class Connections {
  readonly endpoints: readonly Endpoint[];
  readonly timeoutMs: number;
  readonly tls: SecureContextOptions;
  readonly #secrets: Readonly<Record<ServerKind, string | undefined>>;
  readonly #agent = new Agent({ keepAlive: true });
  readonly #secureAgent: SecureAgent;

  /** Reads what the options name; throws `InvalidInput`. */
  constructor(line: CommandLine, environment: Readonly<Record<string, string | undefined>>) {
    const named = (name: string): FileName | undefined => {
      const given = line.text(name);
      if (given !== undefined) return { field: `--${name}`, value: given };
      const variable = CONNECTION_VARIABLES[name] ?? '';
      const value = environment[variable];
      return value === undefined || value === '' ? undefined : { field: `$${variable}`, value };
    };
    this.timeoutMs = line.durationMs('timeout') ?? 0;
    this.#secrets = {
      admin: readSecret(named('cluster-secret-file'), 'cluster secret'),
      client: readSecret(named('password-file'), 'password'),
    };
    this.tls = readTls({
      authority: named('tls-ca-file'),
      certificate: named('tls-cert-file'),
      key: named('tls-key-file'),
    });
    this.#secureAgent = new SecureAgent({ keepAlive: true, ...this.tls });
    const { field, value } = named('endpoints') ?? { field: 'endpoints', value: LOCAL_ENDPOINTS };
    // A CA or certificate implies TLS.
    const isSecure = this.tls.ca !== undefined || this.tls.cert !== undefined;
    this.endpoints = parseEndpoints(field, value, isSecure ? 'https' : 'http');
  }

  /** One character per byte. */
  secretFor(server: ServerKind): string | undefined {
    return this.#secrets[server];
  }

  /** Reads the whole answer, whatever its status. Throws `CommandFailure` when there is none. */
  async ask(server: ServerKind, endpoint: Endpoint, question: Question): Promise<Answer> {
    const timeoutMs = question.timeoutMs ?? this.timeoutMs;
    const timeout = AbortSignal.timeout(timeoutMs);
    const signal = question.signal === undefined ? timeout : AbortSignal.any([timeout, question.signal]);
    try {
      const message = await this.#send(server, endpoint, question, signal);
      const answer = {
        status: message.statusCode ?? 0,
        headers: message.headers,
        body: await bodyOf(message),
      };
      if (wantsTls(endpoint, answer)) throw channelMismatch(endpoint);
      return answer;
    } catch (error) {
      if (error instanceof CommandFailure) throw error;
      throw this.#explain(endpoint, error, timeout.aborted, timeoutMs);
    }
  }

  /** Resolves when the headers have arrived: the caller reads the body. */
  async open(server: ServerKind, endpoint: Endpoint, question: Question): Promise<IncomingMessage> {
    const timeoutMs = question.timeoutMs ?? this.timeoutMs;
    const late = new AbortController();
    const timer = setTimeout(() => late.abort(), timeoutMs);
    const signal =
      question.signal === undefined ? late.signal : AbortSignal.any([late.signal, question.signal]);
    try {
      return await this.#send(server, endpoint, question, signal);
    } catch (error) {
      throw this.#explain(endpoint, error, late.signal.aborted, timeoutMs);
    } finally {
      clearTimeout(timer);
    }
  }

  /** Lets the process end. */
  close(): void {
    this.#agent.destroy();
    this.#secureAgent.destroy();
  }

  async #send(
    server: ServerKind,
    endpoint: Endpoint,
    question: Question,
    signal: AbortSignal,
  ): Promise<IncomingMessage> {
    const secret = question.withoutSecret === true ? undefined : this.#secrets[server];
    const { body } = question;
    const options: RequestOptions = {
      method: question.method ?? 'GET',
      headers: {
        ...(secret === undefined ? {} : { Authorization: `Bearer ${secret}` }),
        ...(body === undefined ? {} : { 'Content-Length': Buffer.byteLength(body) }),
        ...question.headers,
      },
      signal,
    };
    const url = `${endpoint}${question.path}`;
    return await new Promise((resolve, reject) => {
      const request = url.startsWith('https:')
        ? requestSecurely(url, { ...options, agent: this.#secureAgent })
        : requestPlainly(url, { ...options, agent: this.#agent });
      request.on('response', resolve).on('error', reject);
      request.end(body);
    });
  }

  #explain(endpoint: Endpoint, error: unknown, isLate: boolean, timeoutMs: number): Error {
    if (isLate) {
      return unreachable(
        endpoint,
        `no answer within ${timeoutMs} ms`,
        'check that the process is running, or use a longer --timeout',
      );
    }
    const { code, message } = error as NodeJS.ErrnoException;
    if (isAnsweredPlainly(endpoint, message)) return channelMismatch(endpoint);
    return unreachable(endpoint, code ?? message, hintFor(endpoint, code ?? '', message));
  }
}
