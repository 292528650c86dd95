/** Runs `kubectl paxoskv` as a separate process. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Writable } from 'node:stream';
import type { TestContext } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import type { Said } from './paxosctl.ts';

export const PLUGIN_FOLDER = path.join(import.meta.dirname, '../../operator/plugin');

export interface Started {
  readonly input: Writable;
  readonly ended: Promise<Said>;
  /** Waits until the output matches. */
  prints(pattern: RegExp): Promise<void>;
  stop(): Promise<Said>;
}

export function scratchFolder(t: TestContext): string {
  const folder = mkdtempSync(path.join(tmpdir(), 'paxoskv-plugin-'));
  t.after(() => rmSync(folder, { recursive: true }));
  return folder;
}

/** Runs in the folder `cwd`, which is on the PATH along with the plugin. */
export function startIn(t: TestContext, cwd: string, [program = '', ...args]: readonly string[]): Started {
  const env = { ...process.env, TERM: 'xterm', PATH: `${cwd}:${PLUGIN_FOLDER}:${process.env['PATH']}` };
  const child = spawn(program, args, { cwd, env });
  const said = { out: '', error: '' };
  child.stdout.setEncoding('utf8').on('data', (chunk: string) => (said.out += chunk));
  child.stderr.setEncoding('utf8').on('data', (chunk: string) => (said.error += chunk));
  const ended = once(child, 'close').then(() => ({ ...said, code: child.exitCode }));
  const stop = (): Promise<Said> => {
    child.kill();
    return ended;
  };
  t.after(stop);
  const prints = async (pattern: RegExp): Promise<void> => {
    await eventually(
      () => `${pattern} is in: ${said.out}${said.error}`,
      () => pattern.test(said.out),
    );
  };
  return { input: child.stdin, ended, stop, prints };
}

/** All files of an archive as one text. */
export function contentOf(archive: string): string {
  return execFileSync('tar', ['-xzOf', archive], { encoding: 'utf8', maxBuffer: Infinity });
}
