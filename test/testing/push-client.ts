/** A RESP3 client that collects push messages. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { type ReplyValue, RespConnection, valueOf } from './resp-connection.ts';

export class PushClient {
  readonly connection: RespConnection;
  /** Each push as its words separated by spaces. Nil is shown as `all`. */
  readonly pushes: string[] = [];
  /** Whether `sunsubscribe` counts as a push, and not as the reply to a request. */
  keepsUnsubscriptions = false;

  static async open(context: TestContext, port: number): Promise<PushClient> {
    const connection = await RespConnection.open(port);
    context.after(() => connection.close());
    await connection.ask('HELLO', '3');
    return new PushClient(connection);
  }

  private constructor(connection: RespConnection) {
    this.connection = connection;
    connection.takesPush = (raw) => {
      const words = (valueOf(raw) as (string | string[] | null)[]).flat().map((word) => word ?? 'all');
      const isKept = this.keepsUnsubscriptions && words[0] === 'sunsubscribe';
      if (!isKept && words[0]?.endsWith('subscribe') === true) return false;
      this.pushes.push(words.join(' '));
      return true;
    };
  }

  /**
   * Sends requests, whose words are separated by blanks, in one write. Returns the last reply. A subscription
   * names one channel.
   */
  async ask(...requests: readonly string[]): Promise<ReplyValue> {
    const last = (await this.connection.pipeline(requests.map((request) => request.split(' ')))).at(-1);
    assert.ok(last !== undefined, 'the connection has ended');
    return valueOf(last);
  }

  /** Waits for this push, then removes and returns all pushes up to it. */
  async through(last: string): Promise<string[]> {
    await eventually(`the push "${last}" has come`, () => this.pushes.includes(last) || undefined);
    return this.pushes.splice(0, this.pushes.indexOf(last) + 1);
  }

  async closed(): Promise<void> {
    await eventually('the connection is closed', () => this.connection.isClosed || undefined);
  }
}
