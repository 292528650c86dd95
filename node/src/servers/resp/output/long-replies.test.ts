/** Pipelines whose replies need more memory than all clients together may use. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { test } from 'node:test';
import type { ReplySink } from '../../../replica/replica-api.ts';
import { TIMEOUTS } from '../../../flow/memory/limits.ts';
import { RawClient, request } from '../testing/raw-client.ts';
import { runServer } from '../testing/running-server.ts';
import { StoreReplica } from '../../../replica/testing/store-replica.ts';
import { ClientMemory } from '../../../flow/memory/client-memory.ts';
import { REAL_LOOP } from '../../../flow/event-loop.ts';

const LONG = 'v'.repeat(8 * 1024 * 1024);

/** Answers in a later turn, many requests at a time, as a real replica does. */
class LateReplica extends StoreReplica {
  #waiting: (() => void)[] = [];

  override write(code: number, args: readonly string[], sink: ReplySink, token: number): void {
    this.#later(() => super.write(code, args, sink, token));
  }

  override read(code: number, args: readonly string[], sink: ReplySink, token: number): void {
    this.#later(() => super.read(code, args, sink, token));
  }

  #later(answer: () => void): void {
    if (this.#waiting.length === 0) {
      setTimeout(() => {
        for (const each of this.#waiting.splice(0)) each();
      }, 1);
    }
    this.#waiting.push(answer);
  }
}

const CLIENTS_BYTES = 128 * 1024 * 1024;
const COUNT = Math.ceil((1.1 * CLIENTS_BYTES) / LONG.length);
const GETS = request('GET', 'long').repeat(COUNT);
const GETS_BYTES = COUNT * (LONG.length + `$${LONG.length}\r\n\r\n`.length);

const PIPELINES: readonly (readonly [string, string, number])[] = [
  ['reads', GETS, GETS_BYTES],
  [
    'reads behind a write, which go through the log',
    request('SET', 'n', '1') + GETS,
    '+OK\r\n'.length + GETS_BYTES,
  ],
  ['writes that answer with a value', request('GETEX', 'long', 'PERSIST').repeat(COUNT), GETS_BYTES],
  [
    'transactions',
    (request('MULTI') + request('GET', 'long') + request('EXEC')).repeat(COUNT),
    COUNT * '+OK\r\n+QUEUED\r\n*1\r\n'.length + GETS_BYTES,
  ],
];

for (const [name, text, answersBytes] of PIPELINES) {
  test(`a client that pauses gets all replies to its pipeline, however long they are: ${name}`, async (t) => {
    const { port } = await runServer(t, new LateReplica(), {
      memory: new ClientMemory(CLIENTS_BYTES, REAL_LOOP),
    });
    const client = await RawClient.open(port);
    await client.ask(request('SET', 'long', LONG), '+OK\r\n');
    const socket = connect(port, '127.0.0.1');
    let bytes = 0;
    socket.on('data', (chunk: Buffer) => {
      if (bytes === 0) {
        socket.pause();
        setTimeout(() => socket.resume(), 3 * TIMEOUTS.readingPause.limitMs);
      }
      bytes += chunk.length;
    });
    socket.end(text);
    await once(socket, 'close');
    assert.equal(bytes, answersBytes);
  });
}

test('many popped elements arrive although one of them is long', async (t) => {
  const { port } = await runServer(t, new StoreReplica());
  const client = await RawClient.open(port);
  const short = Array.from({ length: 10_000 }, () => 'e');
  await client.ask(request('RPUSH', 'list', LONG), ':1\r\n');
  for (let round = 1; round <= 8; round += 1)
    await client.ask(request('RPUSH', 'list', ...short), `:${round * short.length + 1}\r\n`);
  const socket = connect(port, '127.0.0.1');
  t.after(() => socket.destroy());
  socket.write(request('LPOP', 'list', '80001'));
  assert.equal(String(await once(socket, 'data')).slice(0, 6), '*80001');
});
