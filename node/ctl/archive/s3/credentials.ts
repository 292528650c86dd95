/**
 * Finds the keys for S3 where the tools of AWS look for them, except in the metadata of an instance. Files
 * are read at each request.
 */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { EXIT } from '../../../src/cli/exit-code.ts';
import { CommandFailure } from '../../../src/cli/failure.ts';
import type { Transport } from './transport.ts';
import { textOf } from './xml.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

export interface Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  /** Empty for keys that do not expire. */
  readonly sessionToken: string;
}

export interface CredentialPlaces {
  /** With a file for each variable. */
  readonly directory: string | undefined;
  readonly environment: Environment;
  readonly stsEndpoint: URL;
}

/** Before temporary keys expire. */
const RENEW_MS = 5 * 60_000;

export class CredentialSource {
  readonly #places: CredentialPlaces;
  readonly #transport: Transport;
  #temporary: { readonly keys: Credentials; readonly expiresMs: number } | undefined;

  constructor(places: CredentialPlaces, transport: Transport) {
    this.#places = places;
    this.#transport = transport;
  }

  /** Throws `CommandFailure` when there are none. */
  async current(): Promise<Credentials> {
    const { directory, environment } = this.#places;
    if (directory !== undefined) return keysOf(directory, (name) => textIn(path.join(directory, name)));
    if (environment['AWS_ACCESS_KEY_ID'] !== undefined)
      return keysOf('the environment', (name) => environment[name]);
    const tokenFile = environment['AWS_WEB_IDENTITY_TOKEN_FILE'];
    if (tokenFile !== undefined) return await this.#assumeRole(tokenFile);
    const file =
      environment['AWS_SHARED_CREDENTIALS_FILE'] ?? path.join(environment['HOME'] ?? '/', '.aws/credentials');
    const profile = environment['AWS_PROFILE'] ?? 'default';
    const section =
      textIn(file)
        .split(/^\s*\[/m)
        .find((each) => each.startsWith(`${profile}]`)) ?? '';
    return keysOf(
      `the environment, or profile ${profile} of ${file},`,
      (name) => new RegExp(`^\\s*${name}\\s*=(.*)`, 'im').exec(section)?.[1],
    );
  }

  async #assumeRole(tokenFile: string): Promise<Credentials> {
    if (this.#temporary !== undefined && Date.now() < this.#temporary.expiresMs - RENEW_MS)
      return this.#temporary.keys;
    const { environment, stsEndpoint: url } = this.#places;
    const form = new URLSearchParams({
      Action: 'AssumeRoleWithWebIdentity',
      Version: '2011-06-15',
      RoleArn: environment['AWS_ROLE_ARN'] ?? '',
      RoleSessionName: environment['AWS_ROLE_SESSION_NAME'] ?? 'paxoskv',
      WebIdentityToken: readFileSync(tokenFile, 'utf8').trim(),
    });
    const headers = { 'Content-Type': 'application/x-www-form-urlencoded' };
    const answer = await this.#transport.send(() =>
      Promise.resolve({ method: 'POST', url, headers, body: Buffer.from(form.toString()) }),
    );
    const xml = answer.body.toString();
    const keys = {
      accessKeyId: textOf(xml, 'AccessKeyId'),
      secretAccessKey: textOf(xml, 'SecretAccessKey'),
      sessionToken: textOf(xml, 'SessionToken'),
    };
    this.#temporary = { keys, expiresMs: Date.parse(textOf(xml, 'Expiration')) };
    return keys;
  }
}

function keysOf(place: string, valueOf: (name: string) => string | undefined): Credentials {
  const checked = (name: string, pattern: RegExp): string => {
    const value = valueOf(name)?.trim() ?? '';
    const mistake = mistakeIn(value);
    if (mistake !== undefined)
      throw new CommandFailure(
        EXIT.usage,
        `invalid keys for S3: ${place} has ${name} with ${mistake}, which would be sent as part of the key`,
        'write the key alone, without quotes or a comment',
      );
    if (pattern.test(value)) return value;
    throw new CommandFailure(
      EXIT.usage,
      `no keys for S3: ${place} must have ${name} as one line of ASCII`,
      'set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or see docs/backups.md for other ways',
    );
  };
  return {
    accessKeyId: checked('AWS_ACCESS_KEY_ID', /^[ -~]+$/),
    secretAccessKey: checked('AWS_SECRET_ACCESS_KEY', /^.+$/),
    sessionToken: checked('AWS_SESSION_TOKEN', /^[ -~]*$/),
  };
}

/** Unlike a shell, the tools of AWS take everything after the equals sign literally. */
function mistakeIn(value: string): string | undefined {
  if (/^["'“”‘’].*["'“”‘’]$/.test(value)) return 'quotes around it';
  return /\s[#;](?:\s|$)/.test(value) ? 'a comment after it' : undefined;
}

function textIn(file: string): string {
  return existsSync(file) ? readFileSync(file, 'utf8') : '';
}
