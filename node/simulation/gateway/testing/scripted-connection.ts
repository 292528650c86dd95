/**
 * One connection of a gateway that a test plays, on a link of its own. Like a real gateway, it adopts and
 * confirms checkpoints, and sends the unanswered input again when it moves.
 */
import assert from 'node:assert/strict';
import { ReplicaFrameReader } from '../../../lib/gateway-protocol/frame-reader.ts';
import { GatewayFrameWriter } from '../../../lib/gateway-protocol/frame-writer.ts';
import type { Checkpoint, Opening } from '../../../lib/gateway-protocol/frames.ts';
import { encodeLinkRequest, LINK_ACCEPTED } from '../../../lib/gateway-protocol/handshake.ts';
import { INITIAL_CREDIT_BYTES } from '../../../lib/gateway-protocol/limits.ts';
import { NEW_OPENING, type RecordedFrame, recorder } from '../../../lib/gateway-protocol/testing/recorder.ts';
import type { WireEnd } from '../wire.ts';

const LINK_REQUEST = encodeLinkRequest({ key: '0'.repeat(32), name: 'tester', timeoutMs: 30_000 });

export class ScriptedConnection {
  /** The test may add frames of its own, which the next call sends. */
  readonly frames = new GatewayFrameWriter();
  /** The number of the current stream, which is also that of its attempt. */
  stream = 1;
  /** While it is true, the output and the checkpoints of the stream are lost. A move ends the loss. */
  losesOutput = false;
  /** While it is true, checkpoints are adopted but not confirmed. */
  delaysConfirmations = false;
  /** The last checkpoint that was adopted. */
  checkpoint: Checkpoint | undefined;
  /** How the replica has ended the current stream, as `detach`, `end` or `redirect SLOT`. */
  ending: string | undefined;
  /** The last hash slot of the last visit. */
  covered: number | undefined;
  readonly #number: number;
  readonly #wire: WireEnd;
  readonly #pass: () => void;
  #input = '';
  #sentBytes = 0;
  #credit = INITIAL_CREDIT_BYTES;
  #state = '';
  #adopted = 0;
  #unadoptedOutput = '';
  #output = '';

  /** `pass` lets the replica do everything that it can do without the gateway or a timer. */
  constructor(number: number, wire: WireEnd, pass: () => void, opening: Partial<Opening>) {
    this.#number = number;
    this.#wire = wire;
    this.#pass = pass;
    const frames: RecordedFrame[] = [];
    const reader = new ReplicaFrameReader(recorder(frames));
    wire.start({
      received: (chunk) => {
        const earlierBytes = wire.receivedBytes - chunk.length;
        assert.equal(
          reader.feed(chunk.subarray(Math.max(0, LINK_ACCEPTED.length - earlierBytes))),
          undefined,
        );
        for (const frame of frames.splice(0)) this.#receive(frame);
      },
      inputEnded: () => assert.fail('the replica has ended the link'),
      closed: () => assert.fail('the replica has closed the link'),
      drained: () => undefined,
    });
    wire.write(LINK_REQUEST);
    this.frames.open(this.stream, { ...NEW_OPENING, connection: number, ...opening });
  }

  /** The length of all input so far. */
  get position(): number {
    return this.#input.length;
  }

  /** Pipelines inline commands, and returns the output as `read` does. */
  send(...lines: string[]): string {
    this.#input += lines.map((line) => `${line}\r\n`).join('');
    this.#sendInput();
    return this.read();
  }

  /** Sends a command for all shards, as the first step of its fan-out. */
  visit(line: string): string {
    this.frames.visit(this.stream, this.position);
    return this.send(line);
  }

  /** Returns the output that has been adopted since the last call, with a space between its lines. */
  read(): string {
    if (!this.delaysConfirmations) this.frames.confirm(this.stream, this.#adopted);
    this.#wire.write(this.frames.take());
    this.#pass();
    const output = this.#output;
    this.#output = '';
    return output.replaceAll('\r\n', ' ').trimEnd();
  }

  /** Acts as if the reply to the first unanswered request, which changed no state, had not been lost. */
  skip(line: string): void {
    const checkpoint = this.checkpoint ?? assert.fail('the stream has had a checkpoint');
    const answered = checkpoint.answered + `${line}\r\n`.length;
    this.checkpoint = { ...checkpoint, answered, replayFrom: answered };
  }

  /** Resumes the connection on a new stream. Nothing is sent until the next call. */
  move(blockedMs = 0): this {
    const { answered = 0, replayFrom = 0 } = this.checkpoint ?? {};
    this.frames.abandon(this.stream);
    this.stream += 1;
    this.losesOutput = false;
    this.ending = undefined;
    this.#adopted = 0;
    this.#unadoptedOutput = '';
    const resumed = { connection: this.#number, attempt: this.stream, state: this.#state };
    this.frames.open(this.stream, { ...NEW_OPENING, ...resumed, answered, replayFrom, blockedMs });
    this.#sentBytes = replayFrom;
    this.#credit = INITIAL_CREDIT_BYTES;
    this.#sendInput();
    return this;
  }

  #sendInput(): void {
    const text = this.#input.slice(this.#sentBytes, this.#sentBytes + this.#credit);
    this.#sentBytes += text.length;
    this.#credit -= text.length;
    if (text !== '') this.frames.data(this.stream, 0, text);
  }

  #addCredit(bytes: number): void {
    this.#credit += bytes;
    this.#sendInput();
    this.#wire.write(this.frames.take());
  }

  #receive([name, stream, ...fields]: RecordedFrame): void {
    if (stream !== this.stream) return;
    if (name === 'detach' || name === 'end') this.ending = name;
    else if (name === 'redirect') this.ending = `redirect ${fields[0] as number}`;
    else if (name === 'credit') this.#addCredit(fields[0] as number);
    else if (name === 'covered') this.covered = fields[0] as number;
    else if (name === 'output' && !this.losesOutput)
      this.#adopt(...(fields as [string, Checkpoint | undefined]));
  }

  #adopt(bytes: string, checkpoint: Checkpoint | undefined): void {
    this.#unadoptedOutput += bytes;
    if (checkpoint === undefined) return;
    this.checkpoint = checkpoint;
    this.#state = checkpoint.state ?? this.#state;
    this.#output += this.#unadoptedOutput;
    this.#unadoptedOutput = '';
    this.#adopted += 1;
    if (this.delaysConfirmations) return;
    this.frames.confirm(this.stream, this.#adopted);
    this.#wire.write(this.frames.take());
  }
}
