/** What the kernel holds for the connections of a port. It shares no code with the product's own reading. */
import { existsSync, readFileSync } from 'node:fs';

const TABLE = '/proc/net/tcp';
const LISTENING = '0A';

/** For the `skip` option of a test. */
export const withoutSocketTable: string | false = existsSync(TABLE) ? false : `this system has no ${TABLE}`;

export interface KernelQueues {
  readonly clientPort: number;
  readonly send: number;
  readonly receive: number;
}

/** The result includes the sockets that the server has closed. */
export function kernelQueues(port: number): KernelQueues[] {
  const rows = readFileSync(TABLE, 'latin1').trim().split('\n').slice(1);
  const queues = rows.flatMap((row) => {
    const [, local, remote, state, lengths] = row.trim().split(/ +/);
    const [send, receive] = pairOf(lengths);
    if (pairOf(local)[1] !== port || state === LISTENING) return [];
    return [{ clientPort: pairOf(remote)[1], send, receive }];
  });
  // A table that changes while it is read can list a socket twice.
  return [...new Map(queues.map((each) => [each.clientPort, each])).values()];
}

export function kernelBytes(port: number): number {
  return kernelQueues(port).reduce((sum, { send, receive }) => sum + send + receive, 0);
}

function pairOf(column = ''): [number, number] {
  const [first = '', second = ''] = column.split(':');
  return [Number.parseInt(first, 16), Number.parseInt(second, 16)];
}
