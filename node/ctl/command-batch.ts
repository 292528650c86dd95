/** Commands that are executed together, in their order and exactly once. */
import { STOP_ON_ERROR, TRANSACTION_TOO_LONG } from '../src/kv/commands/exec.ts';
import { ErrorReply, type Reply } from '../src/kv/reply.ts';
import { bytesOf } from './key-commands.ts';
import type { RedisCommand } from './redis-connection.ts';
import type { RedisSession } from './redis-session.ts';

/** Of one transaction: it holds up other clients for some milliseconds, and a session can keep its reply. */
const COMMANDS_MAX = 1_000;
const WORDS_MAX = 8_000;
const BYTES_MAX = 1024 * 1024;

/** They answer with values, which may be more than a session keeps for a second attempt. A script drops their replies. */
const RETURNS_VALUES = /^(?:[LRS]POP|LMOVE|RPOPLPUSH|ZPOPM(?:IN|AX)|GET(?:SET|DEL|EX))$/;
const WITHOUT_REPLY =
  "local reply = redis.pcall(unpack(ARGV)) if type(reply) == 'table' and reply.err then return reply end";

export class CommandBatch {
  /** With names in upper case. */
  readonly commands: RedisCommand[] = [];
  #words = 0;
  #bytes = 0;

  /** An empty batch has room for anything. */
  hasRoomFor(commands: readonly RedisCommand[]): boolean {
    if (this.commands.length === 0) return true;
    let [words, bytes] = [this.#words, this.#bytes];
    for (const command of commands) {
      words += command.length;
      bytes += bytesOf(command);
    }
    return this.commands.length + commands.length <= COMMANDS_MAX && words <= WORDS_MAX && bytes <= BYTES_MAX;
  }

  add(command: RedisCommand): void {
    this.commands.push(command);
    this.#words += command.length;
    this.#bytes += bytesOf(command);
  }
}

/** In one transaction; what the cluster cuts off as too much work follows in another. Throws `CommandFailure`. */
export async function executeAll(
  session: RedisSession,
  commands: readonly RedisCommand[],
  onError?: 'stop',
): Promise<Reply[]> {
  const opening = onError === 'stop' ? [[STOP_ON_ERROR.name]] : [];
  const quiet = commands.map((words) =>
    RETURNS_VALUES.test(words[0] ?? '') ? ['EVAL', WITHOUT_REPLY, '0', ...words] : words,
  );
  const replies: Reply[] = [];
  while (replies.length < commands.length) {
    const answered = await session.transaction([...opening, ...quiet.slice(replies.length)]);
    for (const reply of answered.slice(opening.length)) {
      if (reply instanceof ErrorReply && reply.message === TRANSACTION_TOO_LONG.message) break;
      replies.push(reply);
    }
  }
  return replies;
}
