/**
 * Delays a stop while applications still need the gateway. When a machine shuts down, the gateway gets
 * `SIGTERM` together with its applications, which have yet to finish and acknowledge their jobs.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { Endpoint } from '../src/servers/sentinel/named-master.ts';
import { isReadyToTakeOver } from './admin-server.ts';

const POLL_MS = 500;
/** This covers the pauses of an application that connects for each request. */
const UNUSED_MS_MAX = 10_000;

export interface LingerSettings {
  readonly timeMs: number;
  /** An address that leads to the admin port of the gateway that replaces this one, if there is one. */
  readonly successor: Endpoint | undefined;
}

export interface Usage {
  readonly openConnections: number;
  readonly acceptedConnections: number;
  /** Whether at least one shard is available. */
  readonly isAvailable: boolean;
}

/** Resolves with the reason why the gateway can stop. */
export async function linger(
  { timeMs, successor }: LingerSettings,
  quorumTimeoutMs: number,
  usage: () => Usage,
): Promise<string> {
  const startedMs = performance.now();
  let usedMs = startedMs;
  let availableMs = startedMs;
  let accepted = usage().acceptedConnections;
  while (performance.now() - startedMs < timeMs) {
    if (successor !== undefined && (await isReadyToTakeOver(successor))) return 'its successor is ready';
    const { openConnections, acceptedConnections, isAvailable } = usage();
    const nowMs = performance.now();
    if (openConnections > 0 || acceptedConnections > accepted) usedMs = nowMs;
    if (isAvailable) availableMs = nowMs;
    accepted = acceptedConnections;
    if (nowMs - usedMs >= UNUSED_MS_MAX) return 'no application uses it';
    if (nowMs - availableMs >= quorumTimeoutMs) return 'the cluster is unavailable';
    await pause(POLL_MS);
  }
  return '--linger-time has passed';
}
