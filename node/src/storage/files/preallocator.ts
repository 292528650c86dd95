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

/** With `--keep-size`, the program neither creates a file nor changes what a reader sees. */
const SCRIPT = `while read -r name bytes; do
  fallocate --keep-size --length "$bytes" "$1/$name" && printf y || printf n
done`;

export function startPreallocator(directory: string): Preallocate {
  const shell = spawn('/bin/sh', ['-c', SCRIPT, 'paxoskv-preallocator', path.resolve(directory)], {
    cwd: '/',
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  const [requests, replies] = [shell.stdin as Socket, shell.stdout as Socket];
  const waiting: ((isReserved: boolean) => void)[] = [];
  let isRunning = true;
  // The caller then writes zeros, which reports any problem of the disk itself.
  const end = (): void => {
    isRunning = false;
    for (const done of waiting.splice(0)) done(false);
  };
  for (const part of [shell, requests, replies]) {
    part.on('error', end);
    part.unref();
  }
  replies.on('close', end);
  replies.setEncoding('latin1').on('data', (letters: string) => {
    for (const letter of letters) waiting.shift()?.(letter === 'y');
    if (waiting.length === 0) replies.unref();
  });
  return (name, bytes, done) => {
    if (!isRunning) return done(false);
    waiting.push(done);
    replies.ref();
    requests.write(`${name} ${bytes}\n`);
  };
}
