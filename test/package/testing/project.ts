/** A user's directory outside of the checkout, and a shell in it that knows nothing of the checkout. */
import assert from 'node:assert/strict';
import { spawn, spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { TestContext } from 'node:test';
import { eventually, inTime } from '../../../node/lib/testing/eventually.ts';

const COMMAND_MS_MAX = 300_000;
/** By default, npm retries a stalled request only after five minutes, when the command has timed out. */
const REGISTRY_REQUEST_MS_MAX = 30_000;

export interface Running {
  readonly pid: number;
  /** Resolves with the exit code or the signal, once every process that shares its output has ended. */
  stop(): Promise<unknown>;
}

export class Project {
  readonly directory: string;
  /** The Node.js that the shell finds. */
  node = process.execPath;

  constructor(directory: string) {
    this.directory = directory;
    mkdirSync(directory);
    writeFileSync(path.join(directory, 'package.json'), '{"private":true,"type":"module"}');
  }

  attempt(command: string): SpawnSyncReturns<string> {
    return spawnSync('sh', ['-c', command], { ...this.#options, encoding: 'utf8', timeout: COMMAND_MS_MAX });
  }

  /** Standard output of a command that must succeed. */
  run(command: string): string {
    const { status, stdout, stderr, error } = this.attempt(command);
    assert.equal(status, 0, `${command}\n${stdout}${stderr}${error?.message ?? ''}`);
    return stdout.trim();
  }

  /** Resolves when the program has printed `sign`. */
  async start(t: TestContext, command: string, sign: RegExp): Promise<Running> {
    const child = spawn('sh', ['-c', `exec ${command} 2>&1`], this.#options);
    const closed = once(child, 'close');
    const stop = async (): Promise<unknown> => {
      child.kill();
      await inTime(`${command} ends`, closed);
      return child.exitCode ?? child.signalCode;
    };
    t.after(() => stop());
    let output = '';
    child.stdout.on('data', (chunk: Buffer) => (output += chunk.toString()));
    await eventually(
      () => `${command} prints ${String(sign)}: ${output}`,
      () => sign.test(output),
    );
    return { pid: child.pid as number, stop };
  }

  get #options(): { cwd: string; env: NodeJS.ProcessEnv } {
    const isOfThisRun = /^(?:NODE_COMPILE_CACHE|NODE_TEST_CONTEXT|npm_lifecycle_.*|npm_config_local_prefix)$/;
    const folders = (process.env['PATH'] ?? '')
      .split(':')
      .filter((folder) => !folder.includes('node_modules'));
    const env = {
      ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !isOfThisRun.test(name))),
      PATH: [path.dirname(this.node), path.join(this.directory, 'node_modules/.bin'), ...folders].join(':'),
      XDG_CACHE_HOME: path.join(this.directory, 'cache'),
      npm_config_prefer_offline: 'true',
      npm_config_fetch_timeout: String(REGISTRY_REQUEST_MS_MAX),
      npm_config_audit: 'false',
      npm_config_update_notifier: 'false',
    };
    return { cwd: this.directory, env };
  }
}
