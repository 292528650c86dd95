/**
 * Loaded into a replica with `--import`. Each connection to `LOOP_PROBE_PORT` receives the event loop pauses
 * that have occurred since the previous connection.
 */
import { createServer } from 'node:net';
import { threadMs } from './thread-time.ts';

/** The time between two calls of a timer. */
export interface Pause {
  readonly processorMs: number;
  readonly clockMs: number;
}

const INTERVAL_MS = 1;
/** Shorter pauses are not recorded. */
const PAUSE_MS_MIN = 2;

const pauses: Pause[] = [];
let before: Pause = { processorMs: threadMs(), clockMs: performance.now() };

setInterval(() => {
  const now = { processorMs: threadMs(), clockMs: performance.now() };
  const clockMs = now.clockMs - before.clockMs;
  if (clockMs >= PAUSE_MS_MIN) pauses.push({ processorMs: now.processorMs - before.processorMs, clockMs });
  before = now;
}, INTERVAL_MS).unref();

createServer((socket) => {
  socket.end(JSON.stringify(pauses.splice(0)));
  before = { processorMs: threadMs(), clockMs: performance.now() };
})
  .listen(Number(process.env['LOOP_PROBE_PORT']), '127.0.0.1')
  .unref();
