/** A subscriber on a real socket, which records its messages and never reconnects. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import type { TestContext } from 'node:test';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { endOfReply, RespConnection, valueOf } from '../../testing/resp-connection.ts';

export interface Subscriber {
  readonly heard: string[];
  isClosed: boolean;
}

/** Sends inline commands, and waits for their replies. */
export async function subscribe(t: TestContext, port: number, ...commands: string[]): Promise<Subscriber> {
  const subscriber: Subscriber = { heard: [], isClosed: false };
  const socket = connect(port, '127.0.0.1').setEncoding('latin1');
  t.after(() => socket.destroy());
  await once(socket, 'connect');
  let text = '';
  let replies = 0;
  socket.on('data', (chunk: string) => {
    text += chunk;
    for (let end = endOfReply(text, 0); end !== undefined; end = endOfReply(text, 0)) {
      if (/^[*>]\d\r\n\$\d\r\n[ps]?message/.test(text))
        subscriber.heard.push((valueOf(text) as string[]).at(-1) as string);
      else replies += 1;
      text = text.slice(end);
    }
  });
  for (const event of ['error', 'close']) socket.on(event, () => (subscriber.isClosed = true));
  socket.write(commands.map((command) => `${command}\r\n`).join(''));
  await eventually(`${commands.join()} are answered`, () => replies === commands.length);
  return subscriber;
}

export async function ask(port: number, ...words: string[]): Promise<void> {
  const connection = await RespConnection.open(port);
  assert.match((await connection.ask(...words)) ?? '', /^[+:]/);
  connection.close();
}
