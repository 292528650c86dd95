/**
 * An unmodified replica on a machine that misbehaves. The system interfaces of Node.js are patched before the
 * real program starts. The current faults are read from a file beside the data directory, which may change
 * while the replica runs.
 */
import fs from 'node:fs';
import { registerHooks } from 'node:module';
import { Socket } from 'node:net';
import { bundledFile, programFile } from '../../node/bin/program-file.mjs';

/** What a file `<directory>.faults.json` may hold. */
export interface Faults {
  /** How far the wall clock is ahead. */
  readonly clockAheadMs?: number;
  /** Added to every file write that the log syncs. The delay ends early if the fault is removed. */
  readonly slowDiskMs?: number;
  /** No asynchronous read of a file begins until this fault is removed. */
  readonly holdsReads?: boolean;
  /** How long the event loop is blocked, every tenth of a second. */
  readonly blockedMs?: number;
  /** The memory limit that the system reports. */
  readonly memoryLimitMiB?: number;
  /** New connections to these ports fail, and existing ones are reset. */
  readonly unreachablePorts?: readonly number[];
  /** No new segment of the log fits onto the disk. */
  readonly noRoomForSegments?: boolean;
  /** No snapshot fits onto the disk. */
  readonly noRoomForSnapshots?: boolean;
  /** Options that replace those of the same name, or are added. Read only at startup. */
  readonly options?: readonly string[];
  /** The entry file of another release, which runs instead of the current one. Read only at startup. */
  readonly program?: string;
  /** The release that the replica claims to be. Read only at startup. */
  readonly release?: string;
}

const LOOK_MS = 50;
const BLOCK_EVERY_MS = 100;

const directory = process.argv.find((argument) => argument.startsWith('--dir='))?.slice('--dir='.length);
const file = `${directory}.faults.json`;

function read(): Faults {
  return fs.existsSync(file) ? (JSON.parse(fs.readFileSync(file, 'utf8')) as Faults) : {};
}

let faults = read();

fs.watchFile(file, { interval: LOOK_MS, persistent: false }, () => {
  faults = read();
  for (const [socket, port] of sockets) if (isUnreachable(port)) reset(socket);
  fs.writeFileSync(`${file}.seen`, JSON.stringify(faults));
});

const rightNow = Date.now;
Date.now = () => rightNow() + (faults.clockAheadMs ?? 0);

const rightLimit = process.constrainedMemory.bind(process);
// Only the metric gets the false limit. If the budget followed it, the quota would prevent the alerts.
process.constrainedMemory = () =>
  faults.memoryLimitMiB === undefined || new Error('caller').stack?.includes('Gauge.collect') !== true
    ? rightLimit()
    : faults.memoryLimitMiB * 2 ** 20;

type Write = (...args: readonly unknown[]) => void;
for (const name of ['write', 'writev'] as const) {
  const whole = fs[name] as unknown as Write;
  const slow: Write = (...args) => {
    const sinceMs = performance.now();
    const look = (): void => {
      if (performance.now() - sinceMs >= (faults.slowDiskMs ?? 0)) whole(...args);
      else setTimeout(look, Math.min(LOOK_MS, faults.slowDiskMs ?? 0));
    };
    look();
  };
  (fs as unknown as Record<string, Write>)[name] = slow;
}

const readNow = fs.read as unknown as Write;
const readUnlessHeld: Write = (...args) => {
  if (faults.holdsReads === true) setTimeout(readUnlessHeld, LOOK_MS, ...args);
  else readNow(...args);
};
Reflect.set(fs, 'read', readUnlessHeld);

/** The outgoing sockets and their destination ports. */
const sockets = new Map<Socket, unknown>();

function isUnreachable(port: unknown): boolean {
  return faults.unreachablePorts?.includes(Number(port)) === true;
}

function reset(socket: Socket): void {
  socket.destroy(Object.assign(new Error('connect EHOSTUNREACH'), { code: 'EHOSTUNREACH' }));
}

const connect: unknown = Reflect.get(Socket.prototype, 'connect');
function connectOrNot(this: Socket, ...args: unknown[]): Socket {
  // Node's internal callers pass normalized arguments: a list that begins with the options.
  const [first] = args.flat() as readonly (Readonly<{ port?: unknown }> | undefined)[];
  if (isUnreachable(first?.port)) {
    Object.assign(this, { connecting: true });
    setImmediate(reset, this);
    return this;
  }
  sockets.set(this, first?.port);
  this.once('close', () => sockets.delete(this));
  return (connect as (...given: unknown[]) => Socket).apply(this, args);
}
Reflect.set(Socket.prototype, 'connect', connectOrNot);

function hasRoomFor(name: string): boolean {
  if (/log-\d+\.new$/.test(name)) return faults.noRoomForSegments !== true;
  return faults.noRoomForSnapshots !== true || !/snapshot-\d+\.part$/.test(name);
}

const rename = fs.rename.bind(fs);
(fs as unknown as Record<string, typeof fs.rename>)['rename'] = Object.assign(
  ((from, to, done) => {
    if (hasRoomFor(String(from))) rename(from, to, done);
    else setImmediate(done, Object.assign(new Error('ENOSPC: no space left on device'), { code: 'ENOSPC' }));
  }) as typeof fs.rename,
  fs.rename,
);

setInterval(() => {
  const sinceMs = performance.now();
  while (performance.now() - sinceMs < (faults.blockedMs ?? 0));
}, BLOCK_EVERY_MS).unref();

const { release } = faults;
if (release !== undefined) {
  const releaseFile = new URL('../../node/lib/release.ts', import.meta.url);
  const source = fs
    .readFileSync(releaseFile, 'utf8')
    .replace(/PAXOSKV_VERSION = '[^']*'/, `PAXOSKV_VERSION = '${release}'`);
  registerHooks({
    load(url, context, nextLoad) {
      const loaded = nextLoad(url, context);
      return url === releaseFile.href ? { ...loaded, source } : loaded;
    },
  });
}
for (const option of faults.options ?? []) {
  const [name = option] = option.split('=');
  process.argv = process.argv.filter((argument) => argument.split('=')[0] !== name);
  process.argv.push(option);
}
// The release can be replaced only in the sources.
await import(faults.program ?? (release === undefined ? bundledFile : programFile)('src/main'));
