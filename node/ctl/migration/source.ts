/**
 * The Redis server that is being copied: its address and the connections to it. Its password never appears in
 * messages.
 */
import { connect, isIP, type Socket } from 'node:net';
import { connect as connectSecurely, type SecureContextOptions } from 'node:tls';
import { type CommandLine, type OptionSpec, parseInteger } from '../../lib/cli/command-line.ts';
import { InvalidInput } from '../../lib/errors.ts';
import { ErrorReply } from '../../lib/redis/reply.ts';
import { type FileName, readSecret, readTls } from '../client/access-files.ts';
import { type DatabaseChoice, databaseChoiceOf, SOURCE_DATABASE_MAX } from '../records/database-choice.ts';
import { ByteInput } from '../redis/byte-input.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure, refused, throwIfInterrupted } from '../../lib/cli/failure.ts';
import { encodeCommands } from '../../lib/redis/encode-commands.ts';
import type { RedisCommand } from '../redis/redis-connection.ts';
import { readReply, type TextReply } from '../redis/resp-input.ts';

export const SOURCE_OPTIONS: readonly OptionSpec[] = [
  { name: 'from-password-file', value: 'FILE', help: 'password of the source' },
  { name: 'from-ca-file', value: 'FILE', help: 'CA certificate of the source, for rediss://' },
  { name: 'from-cert-file', value: 'FILE', help: 'client certificate for the source' },
  { name: 'from-key-file', value: 'FILE', help: 'private key of that certificate' },
];

const REDIS_PORT = 6_379;
/** Temporary errors, after which the request can be retried. */
const TRANSIENT = /^(?:LOADING|BUSY|NOMASTERLINK|MASTERDOWN|ERR max number of clients)\b/;
const PASSWORD_HINT = 'specify the user in the URL, and pass the password with --from-password-file';

export interface Source {
  /** Identifies the source in messages. */
  readonly name: string;
  readonly host: string;
  readonly port: number;
  readonly tls: SecureContextOptions | undefined;
  /** The arguments of `AUTH`, if any. */
  readonly login: readonly string[];
  readonly choice: DatabaseChoice;
  readonly timeoutMs: number;
}

/** The connection was lost, and reconnecting may succeed. */
export class SourceLost extends CommandFailure {
  constructor({ name, tls }: Source, reason: string) {
    super(
      EXIT.unreachable,
      `${name} does not respond: ${reason}`,
      tls === undefined
        ? 'check the address; TLS needs rediss://'
        : 'check the address, --from-ca-file and --from-cert-file',
    );
  }
}

/** Throws `InvalidInput`. */
export function parseSource(line: CommandLine, timeoutMs: number): Source {
  const text = line.text('from') ?? '';
  const shown = text.replace(/^(\w+:\/\/)?.*@/s, '$1…@').replace(/[?,].*/s, '…');
  const url = URL.parse(text);
  if (
    url === null ||
    !/^(?:redis|valkey)s?:$/.test(url.protocol) ||
    url.hostname === '' ||
    !/^\/?\d*$/.test(url.pathname + url.search + url.hash)
  )
    throw new InvalidInput(
      '--from',
      shown,
      'must be redis[s]://[USER[:PASSWORD]@]HOST[:PORT][/DATABASE], with user and password percent-encoded',
    );
  const file = (name: string): FileName | undefined => {
    const value = line.text(name);
    return value === undefined ? undefined : { field: `--${name}`, value };
  };
  const tls = readTls({
    authority: file('from-ca-file'),
    certificate: file('from-cert-file'),
    key: file('from-key-file'),
  });
  const isSecure = ['rediss:', 'valkeys:'].includes(url.protocol);
  if (!isSecure && Object.keys(tls).length > 0)
    throw new InvalidInput('--from', shown, 'must begin with rediss:// when files for TLS are given');
  const password =
    readSecret(file('from-password-file'), 'password')?.replace(/^\xef\xbb\xbf/, '') ?? decoded(url.password);
  const database =
    url.pathname.length > 1
      ? parseInteger('--from (database)', url.pathname.slice(1), 0, SOURCE_DATABASE_MAX)
      : undefined;
  const choice = databaseChoiceOf(line, database);
  if (database !== undefined && choice !== 'all' && choice.source !== database)
    throw new InvalidInput('--from', shown, 'must name the same database as --database');
  const port = url.port === '' ? REDIS_PORT : Number(url.port);
  return {
    name: `Redis at ${url.hostname}:${port}`,
    host: url.hostname.replaceAll(/[[\]]/g, ''),
    port,
    tls: isSecure ? tls : undefined,
    // As for redis-cli, a single word before the @ is the password.
    login: [decoded(url.username), password].filter((word) => word !== ''),
    choice,
    timeoutMs,
  };
}

function decoded(text: string): string {
  return text.replaceAll(/%([0-9a-f]{2})/gi, (_, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
}

/** Reads throw `SourceLost` when the connection ends, stays silent, or `signal` aborts. */
export class SourceConnection {
  readonly input = new ByteInput(this.#chunks());
  silenceMsMax: number;
  readonly #source: Source;
  readonly #socket: Socket;

  /** Logs in, calls `use`, and closes the connection. */
  static async with<Result>(
    source: Source,
    signal: AbortSignal,
    use: (connection: SourceConnection) => Promise<Result>,
  ): Promise<Result> {
    const connection = new SourceConnection(source);
    const close = (): void => void connection.#socket.destroy();
    signal.addEventListener('abort', close);
    try {
      throwIfInterrupted(signal);
      if (source.login.length > 0) {
        const reply = await connection.attempt(['AUTH', ...source.login]);
        // Redis echoes the arguments of an unknown command, which would reveal the password.
        if (reply instanceof ErrorReply)
          throw refused(
            `${source.name} refused the login: ${reply.message.replace(/, with args.*/s, '')}`,
            PASSWORD_HINT,
          );
      }
      return await use(connection);
    } catch (error) {
      if (error instanceof SourceLost) throwIfInterrupted(signal);
      throw error;
    } finally {
      signal.removeEventListener('abort', close);
      close();
    }
  }

  private constructor(source: Source) {
    const { host, port, tls } = source;
    this.#source = source;
    this.silenceMsMax = source.timeoutMs;
    this.#socket =
      tls === undefined
        ? connect({ host, port })
        : connectSecurely({ host, port, ...tls, ...(isIP(host) === 0 ? { servername: host } : {}) });
    // The next read throws the error.
    this.#socket.setNoDelay(true).on('error', () => undefined);
  }

  send(commands: readonly RedisCommand[]): void {
    this.#socket.write(encodeCommands(commands), 'latin1');
  }

  /** Both ends of a replication link send empty lines while they are busy with a snapshot. */
  sendEmptyLine(): void {
    this.#socket.write('\n');
  }

  async skipEmptyLines(): Promise<void> {
    while ((await this.input.peek(1)) === '\n') await this.input.read((cursor) => cursor.byte());
  }

  /** Returns the reply, which may be a permanent error. */
  async attempt(command: RedisCommand): Promise<TextReply> {
    this.send([command]);
    await this.skipEmptyLines();
    return await this.#nextReply();
  }

  /** The reply to a command that was sent. Throws `CommandFailure` if it is an error. */
  async replyTo(name: string): Promise<TextReply> {
    const reply = await this.#nextReply();
    if (!(reply instanceof ErrorReply)) return reply;
    throw new CommandFailure(EXIT.no, `${this.#source.name} refused ${name}: ${reply.message}`);
  }

  async ask(name: string, ...args: readonly string[]): Promise<TextReply> {
    this.send([[name, ...args]]);
    return await this.replyTo(name);
  }

  async info(): Promise<ReadonlyMap<string, string>> {
    const text = (await this.ask('INFO')) as string;
    return new Map(text.matchAll(/^(\w+):(.*)$/gm).map(([, name = '', value = '']) => [name, value]));
  }

  async #nextReply(): Promise<TextReply> {
    const reply = await readReply(this.input);
    if (!(reply instanceof ErrorReply)) return reply;
    if (TRANSIENT.test(reply.message)) throw new SourceLost(this.#source, reply.message);
    if (reply.message.startsWith('NOAUTH'))
      throw refused(`${this.#source.name} needs a password`, PASSWORD_HINT);
    return reply;
  }

  async *#chunks(): AsyncGenerator<Buffer> {
    const socket = this.#socket;
    // The timer runs only while waiting for the source, so that a slow cluster does not cause a timeout.
    const startTimer = (): NodeJS.Timeout =>
      setTimeout(
        () => socket.destroy(new Error(`it sent nothing for ${this.silenceMsMax} ms`)),
        this.silenceMsMax,
      );
    let timer = startTimer();
    try {
      for await (const chunk of socket) {
        clearTimeout(timer);
        yield chunk as Buffer;
        timer = startTimer();
      }
    } catch (error) {
      const { message, code = '' } = error as NodeJS.ErrnoException;
      throw new SourceLost(this.#source, message.trim() || code);
    } finally {
      clearTimeout(timer);
    }
    throw new SourceLost(this.#source, 'it closed the connection');
  }
}
