/** One connection to the Redis port or the cluster port of a pod. A command is never sent twice. */
import type { Socket } from 'node:net';
import { EXIT } from '../../node/lib/cli/exit-code.ts';
import { CommandFailure, refused } from '../../node/lib/cli/failure.ts';
import type { Output } from '../../node/lib/cli/output.ts';
import { RespClient } from '../../node/lib/net/resp-client.ts';
import { splitInlineCommand } from '../../node/lib/redis/inline-command.ts';
import { PORTS } from '../src/desired/ports.ts';
import { connectToPod, noAnswer, type Route } from './pod-socket.ts';
import { json, raw, readable } from './reply-text.ts';
import { SelectedDatabase } from './selected-database.ts';
import { type Reply, TYPED_REPLIES } from './typed-reply.ts';

/** One character per byte. */
export type Words = readonly string[];

const ENDLESS = /^(?:[ps]?subscribe|monitor)$/;
const UNSUBSCRIBE = /^[ps]?unsubscribe$/;
/** Commands whose replies are multi-line text. */
const PROSE = /^(?:info|client (?:list|info)|cluster (?:info|nodes)|(?:memory|latency) doctor)\b/i;

export function bytesOf(text: string): string {
  return Buffer.from(text).toString('latin1');
}

/** Splits a line into arguments. Throws `CommandFailure`. */
export function wordsOf(bytes: string): Words {
  const words = splitInlineCommand(bytes);
  if (words === undefined)
    throw new CommandFailure(EXIT.usage, 'the line has unbalanced quotes, and was not sent');
  return words;
}

export type RedisPort = 'redis' | 'cluster';

/** What the prompt and a pipe need. */
export interface Session extends Pick<
  RedisSession,
  'pod' | 'database' | 'inTransaction' | 'isOpen' | 'ask' | 'close'
> {
  run(words: Words, output: Output): Promise<string[]>;
}

export class RedisSession {
  readonly pod: string;
  readonly #client: RespClient<Reply>;
  readonly #database = new SelectedDatabase();
  inTransaction = false;

  private constructor(pod: string, socket: Socket) {
    this.pod = pod;
    this.#client = new RespClient(socket, TYPED_REPLIES);
  }

  /** `login` is the first command to send. Throws `CommandFailure`. */
  static async open(route: Route, pod: string, login: Words, port: RedisPort): Promise<RedisSession> {
    const socket = await connectToPod(route, pod, PORTS[port]);
    const session = new RedisSession(pod, socket);
    const reply = await session.ask(login).catch((error: unknown) => {
      throw noAnswer(pod, (error as Error).cause ?? error);
    });
    // Disable the timeout, because commands may block and the user may be idle.
    socket.setTimeout(0);
    if (reply.type !== 'error') return session;
    session.close();
    throw refused(
      `${pod} refused the login: ${reply.text}`,
      'if the Secret has just changed, wait two minutes for it to reach the pods',
    );
  }

  get database(): number {
    return this.#database.index;
  }

  /** Chooses the database of a new connection, and closes it if that fails. Throws `CommandFailure`. */
  async select(database: number): Promise<void> {
    if (database === this.database) return;
    const reply = await this.ask(['SELECT', String(database)]);
    if (reply.type !== 'error') return;
    this.close();
    throw refused(`${this.pod} refused database ${database}: ${reply.text}`, 'choose another with --db');
  }

  get isOpen(): boolean {
    return this.#client.isOpen;
  }

  /** Sends a command and returns its first reply. Throws `CommandFailure`. */
  async ask(words: Words): Promise<Reply> {
    if (!this.isOpen)
      throw new CommandFailure(
        EXIT.unreachable,
        `the connection to ${this.pod} was closed: the command was not sent`,
      );
    this.#client.write([words]);
    const reply = await this.#next();
    this.#database.note(words, reply);
    return reply;
  }

  /** Prints nothing. If the command fails, closes the connection and throws `CommandFailure`. */
  async require(words: Words): Promise<void> {
    const reply = await this.ask(words);
    if (reply.type === 'error') {
      this.close();
      throw refused(`${this.pod} refused ${words[0]}: ${reply.text}`);
    }
    this.inTransaction = words[0] === 'MULTI';
  }

  /**
   * Prints all replies, and returns the errors in them. A subscription ends only with the connection. `first`
   * is the first reply if the command has already been sent.
   */
  async run(words: Words, output: Output, first?: Reply): Promise<string[]> {
    const command = words[0]?.toLowerCase() ?? '';
    const isProse = PROSE.test(words.slice(0, 2).join(' '));
    const unsubscribes = UNSUBSCRIBE.test(command);
    let missing = unsubscribes ? words.length - 1 : 1;
    if (ENDLESS.test(command)) missing = Infinity;
    if (['exec', 'discard', 'reset'].includes(command)) this.inTransaction = false;
    for (let reply = first ?? (await this.ask(words)); ; reply = await this.#next()) {
      print(isProse && reply.type === 'string' ? { ...reply, type: 'verbatim' } : reply, output);
      if (reply.type === 'push' && !unsubscribes) continue;
      if (command === 'multi' && reply.type === 'status') this.inTransaction = true;
      missing -= 1;
      if (missing <= 0 || reply.type === 'error' || this.inTransaction) return errorsIn(reply);
    }
  }

  close(): void {
    this.#client.close();
  }

  async #next(): Promise<Reply> {
    try {
      const [reply] = await this.#client.read(1);
      return reply as Reply;
    } catch (cause) {
      this.close();
      throw new CommandFailure(
        EXIT.unknown,
        `the connection to ${this.pod} was closed: the command may or may not have been executed`,
        undefined,
        { cause },
      );
    }
  }
}

function errorsIn(reply: Reply): string[] {
  if ('items' in reply) return reply.items.flatMap(errorsIn);
  return reply.type === 'error' ? [reply.text] : [];
}

function print(reply: Reply, output: Output): void {
  const { streams } = output;
  if (output.json) output.print(`${json(reply)}\n`);
  else if (streams.outIsTerminal) streams.out(`${readable(reply)}\n`);
  else if (reply.type === 'error') streams.error(`${readable(reply)}\n`);
  else streams.out(Buffer.from(`${raw(reply)}\n`, 'latin1'));
}
