/** Reads an RDB file from a running cluster with `SYNC`. */
import type { Socket } from 'node:net';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure, refused, throwIfInterrupted } from '../../lib/cli/failure.ts';
import { encodeCommands } from '../../lib/redis/encode-commands.ts';
import type { RdbTarget } from '../../lib/redis/rdb/versions.ts';
import { ErrorReply } from '../../lib/redis/reply.ts';
import type { ClientEndpoint } from '../client/client-endpoint.ts';
import type { Connections } from '../client/connections.ts';
import { RetryingClient } from '../client/retrying-client.ts';
import { ByteInput } from '../redis/byte-input.ts';
import { RedisConnection, WRONG_PASSWORD } from '../redis/redis-connection.ts';
import { PASSWORD_HINT, TRANSIENT } from '../redis/redis-session.ts';
import { hostAndPort } from '../../lib/addresses.ts';

interface Transfer {
  readonly socket: Socket;
  readonly input: ByteInput;
  readonly address: string;
  readonly bytes: number;
}

/** Throws `CommandFailure`. */
export async function* rdbOfCluster(
  connections: Connections,
  target: RdbTarget,
  signal: AbortSignal,
): AsyncGenerator<Buffer> {
  const { socket, input, address, bytes } = await new RetryingClient(connections, signal).repeat<Transfer>(
    (endpoint) => begin(connections, endpoint, target, signal),
  );
  let received = 0;
  try {
    for await (const chunk of input.rest()) {
      yield chunk;
      received += chunk.length;
      if (received === bytes) return;
    }
  } finally {
    socket.destroy();
  }
  throw broken(address, `it ended after ${received} of ${bytes} bytes`);
}

/** Returns a failure if another attempt may succeed, and throws it otherwise. */
async function begin(
  connections: Connections,
  endpoint: ClientEndpoint,
  target: RdbTarget,
  signal: AbortSignal,
): Promise<Transfer | CommandFailure> {
  const address = `the Redis port ${hostAndPort(endpoint.addresses.host, endpoint.addresses.redisPort)}`;
  const connection = new RedisConnection(connections, endpoint);
  if ((await connection.open()) === WRONG_PASSWORD)
    throw refused(`${address} refused: ${WRONG_PASSWORD}`, PASSWORD_HINT);
  const [reply] = (await connection.send([['REPLCONF', 'rdb-only', '1', 'rdb-target', target]])) ?? [];
  const socket = connection.detach();
  if (socket === undefined) return new CommandFailure(EXIT.unreachable, `${address} does not respond`);
  let transfer: Transfer | undefined;
  try {
    if (reply instanceof ErrorReply) return failureOf(address, reply.message);
    socket.setTimeout(connections.transferSilenceMs).write(encodeCommands([['SYNC']]));
    const input = new ByteInput(chunksOf(socket, address, signal));
    let line = '';
    while (line === '') {
      if ((await input.peek(1)) === '') return broken(address, 'it ended before the file began');
      line = await input.read((cursor) => cursor.line());
    }
    if (!/^\$\d+$/.test(line)) return failureOf(address, line.slice(1));
    transfer = { socket, input, address, bytes: Number(line.slice(1)) };
    return transfer;
  } finally {
    if (transfer === undefined) socket.destroy();
  }
}

async function* chunksOf(socket: Socket, address: string, signal: AbortSignal): AsyncGenerator<Buffer> {
  const interrupt = (): void => void socket.destroy();
  signal.addEventListener('abort', interrupt);
  socket.once('close', () => signal.removeEventListener('abort', interrupt));
  try {
    yield* socket as AsyncIterable<Buffer>;
  } catch (error) {
    throwIfInterrupted(signal);
    throw broken(address, (error as Error).message);
  }
}

function failureOf(address: string, message: string): CommandFailure {
  if (TRANSIENT.test(message)) return new CommandFailure(EXIT.unreachable, `${address} replied: ${message}`);
  throw refused(`${address} refused: ${message}`, message.startsWith('NOAUTH ') ? PASSWORD_HINT : undefined);
}

function broken(address: string, reason: string): CommandFailure {
  return new CommandFailure(
    EXIT.unreachable,
    `the connection to ${address} broke: ${reason}`,
    'see the log of that replica, and repeat the command',
  );
}
