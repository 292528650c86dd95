/**
 * The pulse connection, which carries data in one direction only. It begins with an HTTP upgrade request to
 * the peer port. Each pulse after it is the id of the leader that the sender supports, or 0 for none.
 */
import type { ReplicaId } from '../paxos/ballot.ts';

export const PULSE_PATH = '/pulse';
export const TICKET_HEADER = 'pulse-ticket';
const UPGRADE_HEADERS = 'Connection: Upgrade\r\nUpgrade: paxoskv-pulse\r\n';
export const PULSE_ACCEPTED = `HTTP/1.1 101 Switching Protocols\r\n${UPGRADE_HEADERS}\r\n`;

/** The connection may be idle for weeks, and firewalls forget idle connections. */
export const PULSE_KEEP_ALIVE_MS = 10_000;

/** A replica id has 48 bits. */
const PULSE_BYTES = 6;

export function pulseRequest(ticket: string): string {
  const headers = `Host: paxoskv\r\n${UPGRADE_HEADERS}${TICKET_HEADER}: ${ticket}\r\n`;
  return `GET ${PULSE_PATH} HTTP/1.1\r\n${headers}\r\n`;
}

export function encodePulse(leader: ReplicaId | undefined): Buffer {
  const pulse = Buffer.alloc(PULSE_BYTES);
  pulse.writeUIntLE(leader ?? 0, 0, PULSE_BYTES);
  return pulse;
}

/** Returns a reader of the connection's chunks. It reports only the newest complete pulse of each chunk. */
export function pulseReader(onPulse: (leader: ReplicaId | undefined) => void): (chunk: Buffer) => void {
  let rest = Buffer.alloc(0);
  return (chunk) => {
    const bytes = Buffer.concat([rest, chunk]);
    const end = bytes.length - (bytes.length % PULSE_BYTES);
    rest = bytes.subarray(end);
    if (end === 0) return;
    const leader = bytes.readUIntLE(end - PULSE_BYTES, PULSE_BYTES);
    onPulse(leader === 0 ? undefined : leader);
  };
}
