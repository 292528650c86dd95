/** A real Redis on a free port, for one test that compares PaxosKV with it. */
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { TestContext } from 'node:test';
import { RawClient } from './raw-client.ts';
import { freePort } from '../../../../lib/net/free-port.ts';

/** Tests that need it are skipped if it is not installed. */
export const REDIS = process.env['PAXOSKV_TEST_REDIS'] ?? '/usr/bin/redis-server';
const START_DEADLINE_MS = 10_000;

/** Returns the port. `options` are those of redis-server. */
export async function startRedis(context: TestContext, ...options: readonly string[]): Promise<number> {
  return await startRedisProgram(context, REDIS, options);
}

/** The same for another release of Redis, or for Valkey. */
export async function startRedisProgram(
  context: TestContext,
  program: string,
  options: readonly string[] = [],
  fixedPort?: number,
): Promise<number> {
  const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-redis-'));
  const port = fixedPort ?? (await freePort());
  const redis = spawn(
    program,
    ['--port', String(port), '--save', '', '--dir', directory, '--bind', '127.0.0.1', ...options],
    {
      stdio: 'ignore',
    },
  );
  const ended = new Promise((resolve) => {
    redis.once('exit', resolve);
  });
  context.after(async () => {
    redis.kill('SIGKILL');
    await ended;
    rmSync(directory, { recursive: true });
  });
  const deadlineMs = performance.now() + START_DEADLINE_MS;
  for (;;) {
    try {
      (await RawClient.open(port)).close();
      return port;
    } catch (error) {
      if (performance.now() > deadlineMs) throw error;
    }
  }
}
