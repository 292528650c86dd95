/**
 * Preloaded with `--import`, this makes Node.js on Linux differ as it does on macOS: in the name of the
 * platform, in the flag O_EXLOCK, and in the lack of `/proc` and `/sys`. Each call of `fdatasync` adds one
 * byte to the file that `PAXOSKV_TEST_SYNCS` names.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

/** Linux ignores this bit. */
const O_EXLOCK = 0x20;
type Call = (...args: unknown[]) => unknown;

function wrap(owner: object, name: string, wrapper: (original: Call, ...args: unknown[]) => unknown): void {
  const original = Reflect.get(owner, name) as Call;
  Reflect.set(owner, name, (...args: unknown[]) => wrapper(original, ...args));
}

function lockIfAsked(descriptor: number, flags: unknown): void {
  if (typeof flags !== 'number' || (flags & O_EXLOCK) === 0) return;
  assert.ok((flags & fs.constants.O_NONBLOCK) !== 0, 'macOS would wait for the lock');
  const { status, error } = spawnSync('/usr/bin/flock', ['-n', '3'], {
    stdio: ['ignore', 'ignore', 'inherit', descriptor],
  });
  assert.ifError(error);
  if (status !== 0) throw Object.assign(new Error('resource temporarily unavailable'), { code: 'EAGAIN' });
}

Object.defineProperty(process, 'platform', { value: 'darwin' });
for (const name of [
  'existsSync',
  'open',
  'openSync',
  'readdirSync',
  'readFileSync',
  'readlinkSync',
  'statfs',
])
  wrap(fs, name, (original, file, ...rest) =>
    original(typeof file === 'string' ? file.replace(/^\/(?:proc|sys)\//, '/nonexistent/') : file, ...rest),
  );
wrap(fs, 'openSync', (original, ...args) => {
  const descriptor = original(...args) as number;
  lockIfAsked(descriptor, args[1]);
  return descriptor;
});
wrap(fs.promises, 'open', async (original, ...args) => {
  const handle = (await original(...args)) as fs.promises.FileHandle;
  lockIfAsked(handle.fd, args[1]);
  return handle;
});
wrap(fs, 'fdatasync', (original, ...args) => {
  fs.appendFileSync(process.env['PAXOSKV_TEST_SYNCS'] ?? '/dev/null', '.');
  return original(...args);
});
syncBuiltinESMExports();
