/**
 * Reserves disk blocks with the program `fallocate` (util-linux), because Node.js lacks the system call.
 *
 * Creating a process blocks the event loop for about 50 ms per GiB of memory. So one shell is started while
 * the replica is still small, and runs the program on request. It exits when the replica does.
 */
import { spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import path from 'node:path';
import type { Preallocate } from './files.ts';

/** With `--keep-size`, the program neither creates a file nor changes its content, even if it runs late. */
const SCRIPT = `trap '' HUP USR1 USR2
while read -r name bytes; do
  fallocate --keep-size --length "$bytes" "$1/$name" && printf y || printf n
done`;

/** The program normally takes a few milliseconds. */
const REPLY_MS_MAX = 1_000;

export class Preallocator {
  /** Undefined once the shell has ended. */
  #requests: Socket | undefined;
  #endReason = 'the shell has exited';
  /** Takes the shell's next reply. After a timeout, requests fail until that reply has arrived. */
  #onReply: ((failure: string | undefined) => void) | undefined;
  #onFirstFailure: ((reason: string) => void) | undefined;

  constructor(directory: string, onFirstFailure: (reason: string) => void) {
    this.#onFirstFailure = onFirstFailure;
    try {
      this.#startShell(directory);
    } catch (error) {
      this.#end(error);
    }
  }

  readonly preallocate: Preallocate = (name, bytes, done) => {
    let isAnswered = false;
    const answer = (failure: string | undefined): void => {
      if (isAnswered) return;
      isAnswered = true;
      clearTimeout(timer);
      if (failure !== undefined) {
        this.#onFirstFailure?.(failure);
        this.#onFirstFailure = undefined;
      }
      done(failure === undefined);
    };
    const timer = setTimeout(answer, REPLY_MS_MAX, `fallocate took more than ${REPLY_MS_MAX} ms`);
    if (this.#requests === undefined) return answer(this.#endReason);
    if (this.#onReply !== undefined) return answer('fallocate is still running for another file');
    this.#onReply = answer;
    this.#requests.write(`${name} ${bytes}\n`);
  };

  #startShell(directory: string): void {
    const shell = spawn('/bin/sh', ['-c', SCRIPT, 'paxoskv-preallocator', path.resolve(directory)], {
      cwd: '/',
      stdio: ['pipe', 'pipe', 'ignore'],
    });
    shell.on('error', this.#end).unref();
    if (shell.pid === undefined) return;
    const [requests, replies] = [shell.stdin as Socket, shell.stdout as Socket];
    for (const pipe of [requests, replies]) pipe.on('error', this.#end).unref();
    replies.on('close', () => this.#end(this.#endReason));
    replies.setEncoding('latin1').on('data', (letter: string) => {
      this.#replied(letter === 'y' ? undefined : 'fallocate is missing or has failed');
    });
    this.#requests = requests;
  }

  #replied(failure: string | undefined): void {
    const onReply = this.#onReply;
    this.#onReply = undefined;
    onReply?.(failure);
  }

  readonly #end = (cause: unknown): void => {
    this.#requests = undefined;
    this.#endReason = String(cause);
    this.#replied(this.#endReason);
  };
}

export function preallocationWarning(reason: string): string {
  return (
    `a log segment could not be preallocated, so large writes cause more disk traffic: ${reason}. ` +
    'Check that /bin/sh and fallocate (util-linux) are installed'
  );
}
