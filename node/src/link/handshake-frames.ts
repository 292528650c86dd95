/** Receives the text frames of the handshake, at either end of a connection. */
import { InvalidInput, NodeError } from '../../lib/errors.ts';
import { HELLO_BYTES_MAX, parseFirstFrame, parseJson, refusalIn } from './hello.ts';
import type { FirstFrame, Hello } from './hello.ts';
import { parseProofs } from './secret-challenge.ts';
import type { Channel, PeerPortOwner } from './transport.ts';

type NoFrame =
  /** The frame is invalid; the reason is sent to the other side, too. */
  | { readonly kind: 'invalid'; readonly reason: string }
  /** The connection failed before the frame arrived. */
  | { readonly kind: 'failed'; readonly reason: string };

type Refused = Extract<FirstFrame, { readonly kind: 'refused' }>;

export type FirstFrameOutcome =
  /** The text of the hello is kept, because the proofs cover it. */
  { readonly kind: 'hello'; readonly hello: Hello; readonly text: string } | Refused | NoFrame;

export type ProofsOutcome =
  | { readonly kind: 'proofs'; readonly proofs: readonly Buffer[] }
  | Refused
  | NoFrame;

/** Calls `done` once, in the turn in which the frame arrives. */
export function receiveFirstFrame(channel: Channel, done: (outcome: FirstFrameOutcome) => void): void {
  receiveText(channel, 'hello', firstFrame, done);
}

/** Like `receiveFirstFrame`, for the frame after a hello that announces proofs. */
export function receiveProofs(channel: Channel, done: (outcome: ProofsOutcome) => void): void {
  receiveText(channel, 'proofs', proofsFrame, done);
}

function receiveText<Frame>(
  channel: Channel,
  what: string,
  parse: (text: string) => Frame,
  done: (outcome: Frame | NoFrame) => void,
): void {
  channel.receiveNext((input) => {
    if (input.kind === 'message') done(read(what, parse, input.bytes, input.isBinary));
    else done({ kind: 'failed', reason: input.error ?? `the connection was closed before the ${what}` });
  });
}

function read<Frame>(
  what: string,
  parse: (text: string) => Frame,
  bytes: Buffer,
  isBinary: boolean,
): Frame | NoFrame {
  try {
    if (isBinary) throw new InvalidInput(what, 'a binary frame', 'must be a text frame');
    if (bytes.length > HELLO_BYTES_MAX) {
      throw new InvalidInput(`${what} length`, bytes.length, `must be at most ${HELLO_BYTES_MAX} bytes`);
    }
    return parse(bytes.toString('utf8'));
  } catch (error) {
    if (error instanceof NodeError) return { kind: 'invalid', reason: error.message };
    throw error;
  }
}

function firstFrame(text: string): Exclude<FirstFrameOutcome, NoFrame> {
  const frame = parseFirstFrame(text);
  return frame.kind === 'hello' ? { ...frame, text } : frame;
}

function proofsFrame(text: string): Exclude<ProofsOutcome, NoFrame> {
  const value = parseJson(text);
  const refusal = refusalIn(value);
  if (refusal !== undefined) return { kind: 'refused', reason: refusal.reason };
  return { kind: 'proofs', proofs: parseProofs(value) };
}

/** Passes a valid hello on an accepted connection to the owner of the port, and closes any other one. */
export function receiveHello(channel: Channel, owner: PeerPortOwner, from: string, admit: () => void): void {
  receiveFirstFrame(channel, (outcome) => {
    if (outcome.kind === 'hello') return owner.helloReceived(outcome, channel, admit);
    if (outcome.kind !== 'invalid') return channel.discard();
    owner.refused(from, outcome.reason);
    channel.refuse({ reason: outcome.reason });
  });
}
