/** How the memory for replies is shared among clients that read slowly, late or never. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualLoop } from '../testing/virtual-loop.ts';
import { ClientMemory } from './client-memory.ts';
import { READER_SAMPLE_MS, SENDING_BYTES_MIN, STREAMS_MIN, TIMEOUTS } from './limits.ts';
import type { ReplyHolder } from './reply-memory.ts';

const KIB = 1024;
const MIB = 1024 * KIB;
/** About what the clients of a replica with 256 MiB get. */
const LIMIT_BYTES = 48 * MIB;
const LONG_BYTES = 8 * MIB;
const STEP_MS = 50;
/** The time in which a client that reads nothing is detected. */
const DETECTION_MS = TIMEOUTS.stoppedReader.limitMs + 2 * READER_SAMPLE_MS;

interface Request {
  readonly replyBytes: number;
  /** The size that the server predicts, or 0 if it expects a short reply. */
  readonly expectedBytes: number;
  readonly isInLog: boolean;
}

const SHORT_READ: Request = { replyBytes: 10, expectedBytes: 0, isInLog: false };
const SHORT_SCRIPT: Request = { ...SHORT_READ, isInLog: true };
const LONG_SCRIPT: Request = { replyBytes: LONG_BYTES, expectedBytes: LONG_BYTES, isInLog: true };

/** A client with its connection, which takes one request at a time. */
class Client implements ReplyHolder {
  memoryBytes = 0;
  readBytes = 0;
  /** The number of requests that have been executed. */
  answered = 0;
  isDisconnected = false;
  /** The bytes that it reads in each step of the scene. */
  pace: number;
  readonly transport = { receivedBytes: 0, unsentBytes: 0, deliveryMark: (): number => this.readBytes };
  readonly #memory: ClientMemory;
  readonly #requests: Request[] = [];
  #admitted: Request | undefined;

  constructor(memory: ClientMemory, pace: number) {
    this.#memory = memory;
    this.pace = pace;
    memory.replies.add(this);
  }

  send(request: Request, count = 1): this {
    this.#requests.push(...Array<Request>(count).fill(request));
    this.resume();
    return this;
  }

  resume(): void {
    while (!this.isDisconnected && this.#executeNext());
  }

  step(): void {
    if (this.isDisconnected) return;
    const bytes = Math.min(this.pace, this.memoryBytes);
    this.readBytes += bytes;
    if (bytes > 0) this.#hold(-bytes);
    // The replica asks again for a request that it has delayed. Any other request waits for `resume`.
    if (this.#admitted !== undefined) this.resume();
  }

  disconnect(): void {
    this.isDisconnected = true;
    this.#memory.replies.remove(this);
    this.#endReservation();
  }

  #executeNext(): boolean {
    const { replies } = this.#memory;
    const [request] = this.#requests;
    if (request === undefined) return false;
    if (this.#admitted === undefined) {
      if (!replies.admits(this, { bytes: request.expectedBytes, isInLog: request.isInLog })) return false;
      this.#admitted = request;
      replies.reserve(this, request.expectedBytes);
    }
    if (replies.mustWait(this, request.isInLog)) return false;
    this.#requests.shift();
    this.answered += 1;
    this.#endReservation();
    this.#hold(request.replyBytes);
    return true;
  }

  #endReservation(): void {
    this.#memory.replies.reserve(this, -(this.#admitted?.expectedBytes ?? 0));
    this.#admitted = undefined;
  }

  #hold(bytes: number): void {
    this.memoryBytes += bytes;
    this.transport.unsentBytes = this.memoryBytes;
    this.#memory.replies.changed(bytes);
  }
}

class Scene {
  readonly loop = new VirtualLoop();
  readonly memory = new ClientMemory(LIMIT_BYTES, this.loop);
  readonly #clients: Client[] = [];

  get disconnects(): number {
    return this.#clients.filter(({ isDisconnected }) => isDisconnected).length;
  }

  connect(pace: number): Client {
    const client = new Client(this.memory, pace);
    this.#clients.push(client);
    return client;
  }

  /** Lets time pass, and checks that the largest client, and all others together, stay within the limit. */
  run(durationMs: number, eachStep?: () => void): void {
    for (let passedMs = 0; passedMs < durationMs; passedMs += STEP_MS) {
      eachStep?.();
      const { bytes, bytesBesideLargest } = this.memory.replies.pool;
      assert.ok(Math.max(bytesBesideLargest, bytes - bytesBesideLargest) <= LIMIT_BYTES, `${bytes} bytes`);
      for (const client of this.#clients) client.step();
      this.loop.advance(STEP_MS);
    }
  }
}

function assertAnsweredAtOnce(client: Client, request: Request): void {
  const before = client.answered;
  assert.equal(client.send(request).answered, before + 1);
}

test('slow readers of long replies take turns, and other clients are served meanwhile', () => {
  const scene = new Scene();
  const readers = Array.from({ length: 8 }, () => scene.connect(32 * KIB).send(LONG_SCRIPT));
  const other = scene.connect(Infinity);
  assert.deepEqual(
    readers.map(({ answered }) => answered),
    [1, 1, 1, 1, 0, 0, 0, 0],
  );
  scene.run(60_000, () => {
    assertAnsweredAtOnce(other, SHORT_READ);
    const answers = readers.map(({ answered }) => answered).join('');
    assert.match(answers, /^1*0*$/, 'long replies are made in the order of their requests');
  });
  assert.ok(readers.every(({ readBytes }) => readBytes === LONG_BYTES));
  assert.deepEqual([scene.disconnects, scene.memory.bytes], [0, 0]);
});

test('a client that does not read delays no requests of others, and may go on later', () => {
  const scene = new Scene();
  const late = scene.connect(0).send({ ...SHORT_READ, replyBytes: MIB }, 100);
  const other = scene.connect(Infinity);
  scene.run(20_000, () => {
    assertAnsweredAtOnce(other, SHORT_READ);
    assertAnsweredAtOnce(other, SHORT_SCRIPT);
  });
  assert.ok(late.answered < 100, 'its own reads wait');
  late.pace = MIB;
  scene.run(10_000);
  assert.deepEqual([late.readBytes, scene.disconnects], [100 * MIB, 0]);
});

test('a short script does not wait for one stopped reader after the other', () => {
  const scene = new Scene();
  const stopped = Array.from({ length: 12 }, () => scene.connect(0).send(LONG_SCRIPT, 3));
  const other = scene.connect(Infinity).send(SHORT_SCRIPT);
  scene.run(DETECTION_MS);
  assert.equal(other.answered, 1);
  assert.ok(scene.disconnects > 0, 'a client that reads nothing is disconnected');
  assert.ok(stopped.filter(({ answered }) => answered === 0).length >= 6, 'most long replies still wait');
});

test('clients that ask for unexpectedly long values and read none make room for one that reads', () => {
  const scene = new Scene();
  for (let count = 0; count < 20; count += 1)
    scene.connect(0).send({ ...SHORT_READ, replyBytes: LONG_BYTES }, 200);
  const good = scene.connect(Infinity).send(SHORT_READ, 20);
  scene.run(20 * DETECTION_MS);
  assert.deepEqual([good.answered, good.isDisconnected], [20, false]);
});

test('a client that is still writing its pipeline does not count as a stopped reader', () => {
  const scene = new Scene();
  const writer = scene.connect(0).send(LONG_SCRIPT, 4);
  const other = scene.connect(Infinity).send({ ...LONG_SCRIPT, expectedBytes: 3 * LONG_BYTES + 1 });
  scene.run(20_000, () => void (writer.transport.receivedBytes += SENDING_BYTES_MIN));
  assert.deepEqual([writer.isDisconnected, other.answered], [false, 0]);
  scene.run(TIMEOUTS.pausedReader.limitMs + DETECTION_MS);
  assert.deepEqual([writer.isDisconnected, other.answered], [true, 1]);
});

test('while memory is scarce, few reads in steps run at a time, and the others follow in order', () => {
  const scene = new Scene();
  const { replies } = scene.memory;
  for (let count = 0; count < 4; count += 1) scene.connect(KIB).send(LONG_SCRIPT);
  const running: ReplyHolder[] = [];
  const streams = Array.from({ length: 64 }, () => {
    const stream: ReplyHolder = {
      memoryBytes: 0,
      transport: undefined,
      resume: () => {
        if (replies.beginStream(stream)) running.push(stream);
      },
      disconnect: () => assert.fail('a waiting read is disconnected'),
    };
    replies.add(stream);
    stream.resume();
    return stream;
  });
  for (const [index, stream] of streams.entries()) {
    assert.deepEqual(
      running.map((each) => streams.indexOf(each) - index),
      [...Array(Math.min(STREAMS_MIN, streams.length - index)).keys()],
    );
    running.shift();
    replies.endStream(stream);
    scene.run(STEP_MS);
  }
});
