/** A client for the admin ports of a cluster on this machine. */
import { bearerHeader, HttpClient, type HttpRequest } from '../lib/admin-api/http-client.ts';
import { openCredentials } from '../src/process/options/credentials.ts';
import { type CredentialFiles, NO_CREDENTIALS } from '../src/process/options/credential-options.ts';
import type { SecretFile } from '../src/auth/secret-file.ts';
import type { Addresses } from '../src/paxos/configuration.ts';
import type { Tls } from '../lib/tls/tls.ts';

export interface AdminAnswer {
  readonly code: number;
  readonly body: unknown;
}

/** A replica on this machine responds within milliseconds. */
const TIMEOUT_MS = 1_000;
/** A status with seven members is smaller than 4 KiB. */
const BODY_BYTES_MAX = 1024 * 1024;

export class AdminClient {
  /** Connections are not reused, because a replica may restart between two requests. */
  readonly #http = new HttpClient({ keepAlive: false, bodyBytesMax: BODY_BYTES_MAX });
  readonly #secrets: SecretFile | undefined;
  readonly #tls: Tls | undefined;

  /** Throws `InvalidInput` if a file is invalid. */
  constructor(files: CredentialFiles = NO_CREDENTIALS) {
    // Changes of the files are not logged here, because the replicas log them.
    const { clusterSecrets, passwords, tls } = openCredentials(files, () => undefined);
    this.#secrets = clusterSecrets ?? passwords;
    this.#tls = tls;
  }

  /** Returns undefined if the replica does not respond with JSON. */
  async get(addresses: Addresses, path: string): Promise<AdminAnswer | undefined> {
    return await this.send(addresses, { path });
  }

  /** Like `get`, for any request. */
  async send({ host, adminPort }: Addresses, request: HttpRequest): Promise<AdminAnswer | undefined> {
    const target = {
      host,
      port: adminPort,
      tls: this.#tls?.dialOptions(host),
      plaintextFallback: this.#tls?.allowsPlaintext,
      secret: this.#secret,
    };
    try {
      const { status, body } = await this.#http.send(target, { ...request, timeoutMs: TIMEOUT_MS });
      return { code: status, body: JSON.parse(body.toString('utf8')) as unknown };
    } catch {
      // A failed connection, a timeout and an invalid body all mean that the replica is not up.
      return undefined;
    }
  }

  /** The headers that the admin ports currently require. */
  get headers(): Readonly<Record<string, string>> {
    return bearerHeader(this.#secret);
  }

  get #secret(): string | undefined {
    return this.#secrets?.current[0]?.reveal();
  }
}
