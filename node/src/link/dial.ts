/**
 * One attempt to connect to a peer. Name resolution, TCP, TLS, the upgrade, the hello and the proofs share
 * one timeout. So does the second connection of an attempt that falls back to plaintext.
 */
import type { Secret } from '../auth/secret.ts';
import { receiveFirstFrame, receiveProofs } from './handshake-frames.ts';
import type { FirstFrameOutcome } from './handshake-frames.ts';
import { encodeHello, mismatchOf, needsProofs } from './hello.ts';
import type { Hello } from './hello.ts';
import { encodeProofs, secretsProven } from './secret-challenge.ts';
import type { Transcript } from './secret-challenge.ts';
import type { Cancel, Channel, Transport } from './transport.ts';

export interface DialTarget {
  readonly host: string;
  readonly port: number;
  /** If it is set, `host` is not resolved, and only names the expected certificate. */
  readonly ip?: string | undefined;
  /** The number of the attempt. If the name has several addresses, each attempt uses the next one. */
  readonly attempt: number;
  readonly timeoutMs: number;
  readonly transport: Transport;
  /** Both ends must prove that they know one of these secrets. If it is empty, no proof is exchanged. */
  readonly secrets: readonly Secret[];
}

export type Dialled =
  /** The peer did not answer, or not in time. */
  | { readonly kind: 'failed'; readonly reason: string }
  /** The peer's first frame. The channel is open, and the callee takes ownership of it. */
  | {
      readonly kind: 'answered';
      readonly answer: Answer;
      readonly channel: Channel;
      /** The secrets that the peer has proven it knows. */
      readonly secrets: readonly Secret[];
    };

export const WRONG_SECRET = {
  kind: 'invalid',
  reason: 'the two replicas have different cluster secrets: give both the same --cluster-secret-file',
} as const;

export type Answer = Exclude<FirstFrameOutcome, { readonly kind: 'failed' }>;

/**
 * Calls `done` once, asynchronously. The returned function cancels the attempt. `hello` is called when the
 * connection is open.
 */
export function dial(target: DialTarget, hello: () => Hello, done: (dialled: Dialled) => void): Cancel {
  const attempt = new Attempt(target, hello, done);
  attempt.start();
  return () => {
    attempt.abandon();
  };
}

class Attempt {
  readonly #target: DialTarget;
  readonly #hello: () => Hello;
  readonly #done: (dialled: Dialled) => void;
  #cancelTimer: Cancel | undefined;
  /** Cancels the resolution, and later the connection. */
  #cancelStep: Cancel | undefined;
  #settled = false;

  constructor(target: DialTarget, hello: () => Hello, done: (dialled: Dialled) => void) {
    this.#target = target;
    this.#hello = hello;
    this.#done = done;
  }

  start(): void {
    const { host, ip, port, timeoutMs, transport } = this.#target;
    this.#cancelTimer = transport.clock.after(timeoutMs, () => this.#fail(`no hello within ${timeoutMs} ms`));
    this.#cancelStep = transport.resolve(ip ?? host, (error, addresses) => {
      const address = addresses[this.#target.attempt % addresses.length];
      if (address === undefined) return this.#fail(error?.message ?? `${host} has no address`);
      this.#cancelStep = transport.dial(
        { address, port, host },
        {
          opened: (channel, explain) => this.#greet(channel, explain),
          failed: (reason) => this.#fail(reason),
        },
      );
    });
  }

  abandon(): void {
    this.#settled = true;
    this.#cancelTimer?.();
    this.#cancelStep?.();
  }

  #greet(channel: Channel, explain: (reason: string) => string): void {
    const hello = this.#hello();
    const sent = encodeHello(hello);
    channel.sendText(sent);
    receiveFirstFrame(channel, (outcome) => {
      if (this.#settled) return;
      if (outcome.kind === 'failed') return this.#fail(explain(outcome.reason));
      if (outcome.kind !== 'hello') return this.#answered(channel, outcome, []);
      const mismatch = mismatchOf(hello, outcome.hello);
      if (mismatch !== undefined) this.#answered(channel, { kind: 'invalid', reason: mismatch }, []);
      else if (needsProofs(hello, outcome.hello)) this.#prove(channel, outcome, sent);
      else this.#answered(channel, outcome, []);
    });
  }

  /** The peer sends its proof first, so that an unknown program at that address gets no proof to analyse. */
  #prove(channel: Channel, answer: Extract<Answer, { readonly kind: 'hello' }>, sent: string): void {
    const { secrets } = this.#target;
    receiveProofs(channel, (outcome) => {
      if (this.#settled) return;
      if (outcome.kind === 'failed') return this.#fail(outcome.reason);
      if (outcome.kind !== 'proofs') return this.#answered(channel, outcome, []);
      const transcript: Transcript = { dialler: sent, acceptor: answer.text, channel: channel.binding() };
      const proven = secretsProven(secrets, 'acceptor', transcript, outcome.proofs);
      if (proven.length === 0) return this.#answered(channel, WRONG_SECRET, []);
      channel.sendText(encodeProofs(secrets, 'dialler', transcript));
      this.#answered(channel, answer, proven);
    });
  }

  #answered(channel: Channel, answer: Answer, secrets: readonly Secret[]): void {
    this.#settled = true;
    this.#cancelTimer?.();
    this.#done({ kind: 'answered', answer, channel, secrets });
  }

  #fail(reason: string): void {
    if (this.#settled) return;
    this.abandon();
    this.#done({ kind: 'failed', reason });
  }
}
