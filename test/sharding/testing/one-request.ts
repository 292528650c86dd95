/** Asks a port without keeping a connection. */
import { RespConnection, valueOf } from '../../testing/resp-connection.ts';

/** Sends requests that are separated by `|` on a new connection, and returns the last reply as text. */
export async function ask(port: number, requests: string): Promise<string> {
  const connection = await RespConnection.open(port);
  const replies = await connection.pipeline(requests.split('|').map((request) => request.split(' ')));
  connection.close();
  return String(valueOf(replies.at(-1) ?? '-the connection was closed\r\n'));
}
