/**
 * The pulse connection, which carries data in one direction only. It begins with an HTTP upgrade request to
 * the peer port, and continues with pulses of a fixed size.
 */
import type { ReplicaId } from '../../paxos/ballot.ts';

export const PULSE_PATH = '/pulse';
export const TICKET_HEADER = 'pulse-ticket';
const UPGRADE_HEADERS = 'Connection: Upgrade\r\nUpgrade: paxoskv-pulse\r\n';
export const PULSE_ACCEPTED = `HTTP/1.1 101 Switching Protocols\r\n${UPGRADE_HEADERS}\r\n`;

/** The connection may be idle for weeks, and firewalls forget idle connections. */
export const PULSE_KEEP_ALIVE_MS = 10_000;

export interface Pulse {
  /** The leader that the sender supports. */
  readonly leader: ReplicaId | undefined;
  /** Changes whenever the sender's event loop has run. Only the low 16 bits are sent. */
  readonly ticks: number;
}

/** A replica id has 48 bits, and 0 stands for none. */
const LEADER_BYTES = 6;
const PULSE_BYTES = LEADER_BYTES + 2;

export function pulseRequest(ticket: string): string {
  const headers = `Host: paxoskv\r\n${UPGRADE_HEADERS}${TICKET_HEADER}: ${ticket}\r\n`;
  return `GET ${PULSE_PATH} HTTP/1.1\r\n${headers}\r\n`;
}

export function encodePulse({ leader, ticks }: Pulse): Buffer {
  const pulse = Buffer.alloc(PULSE_BYTES);
  pulse.writeUIntLE(leader ?? 0, 0, LEADER_BYTES);
  pulse.writeUInt16LE(ticks & 0xffff, LEADER_BYTES);
  return pulse;
}

/** Returns a reader of the connection's chunks. It reports only the newest complete pulse of each chunk. */
export function pulseReader(onPulse: (pulse: Pulse) => void): (chunk: Buffer) => void {
  let rest = Buffer.alloc(0);
  return (chunk) => {
    const bytes = Buffer.concat([rest, chunk]);
    const end = bytes.length - (bytes.length % PULSE_BYTES);
    rest = bytes.subarray(end);
    if (end === 0) return;
    const pulse = bytes.subarray(end - PULSE_BYTES, end);
    const leader = pulse.readUIntLE(0, LEADER_BYTES);
    onPulse({ leader: leader === 0 ? undefined : leader, ticks: pulse.readUInt16LE(LEADER_BYTES) });
  };
}
