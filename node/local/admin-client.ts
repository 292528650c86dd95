/** A client of the admin ports of a cluster on this machine. */
import { type IncomingMessage, request as requestPlainly } from 'node:http';
import { request as requestSecurely } from 'node:https';
import { openCredentials } from '../src/process/options/credentials.ts';
import { type CredentialFiles, NO_CREDENTIALS } from '../src/process/options/credential-options.ts';
import type { SecretFile } from '../src/auth/secret-file.ts';
import type { Addresses } from '../src/paxos/configuration.ts';
import type { Tls } from '../src/tls/tls.ts';

export interface AdminAnswer {
  readonly code: number;
  readonly body: unknown;
}

/** A replica on this machine answers within milliseconds. */
const ANSWER_TIMEOUT_MS = 1_000;
/** A status with seven members is below 4 KiB. */
const ANSWER_CHARACTERS_MAX = 1024 * 1024;

export class AdminClient {
  readonly #secrets: SecretFile | undefined;
  readonly #tls: Tls | undefined;

  /** Throws `InvalidInput` when a file is invalid. */
  constructor(files: CredentialFiles = NO_CREDENTIALS) {
    // The replicas report changes of the files.
    const { clusterSecrets, tls } = openCredentials(files, () => undefined);
    this.#secrets = clusterSecrets;
    this.#tls = tls;
  }

  /** Undefined when the replica doesn't answer, or not with JSON. */
  async get(addresses: Addresses, path: string): Promise<AdminAnswer | undefined> {
    try {
      const response = await this.#send(addresses, path);
      return { code: response.statusCode ?? 0, body: JSON.parse(await textOf(response)) as unknown };
    } catch {
      // Refused, reset, too slow or no JSON: the replica is not up.
      return undefined;
    }
  }

  /** The headers that the admin ports require now. */
  get headers(): Readonly<Record<string, string>> {
    const secret = this.#secrets?.current[0];
    return secret === undefined ? {} : { Authorization: `Bearer ${secret.reveal()}` };
  }

  async #send({ host, adminPort }: Addresses, path: string): Promise<IncomingMessage> {
    const options = {
      host,
      port: adminPort,
      path,
      headers: this.headers,
      signal: AbortSignal.timeout(ANSWER_TIMEOUT_MS),
      // No connection is reused: the replica may have restarted.
      agent: false,
    };
    return await new Promise((resolve, reject) => {
      const request =
        this.#tls === undefined
          ? requestPlainly(options)
          : requestSecurely({ ...options, ...this.#tls.dialOptions(host) });
      request.on('response', resolve).on('error', reject).end();
    });
  }
}

async function textOf(response: IncomingMessage): Promise<string> {
  let text = '';
  for await (const chunk of response.setEncoding('utf8')) {
    text += String(chunk);
    if (text.length > ANSWER_CHARACTERS_MAX)
      throw new Error(`an answer of an admin port has more than ${ANSWER_CHARACTERS_MAX} characters`);
  }
  return text;
}
