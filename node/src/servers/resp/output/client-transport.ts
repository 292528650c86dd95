/** The two byte streams between a `Connection` and its client. */
import type { TransferProgress } from '../../../../lib/net/transfer-progress.ts';

/** A transport never calls its listener from within one of the methods of `ClientTransport`. */
export interface TransportListener {
  /** The memory of the chunk may be reused after the call. */
  received(chunk: Buffer): void;
  /** The client will send nothing more, but may still read. */
  inputEnded(): void;
  /** `needsDrain` was true, and all output has now been sent. */
  drained(): void;
  /** The last call. It is made once, whichever side has closed the transport. */
  closed(): void;
}

export interface ClientTransport extends TransferProgress {
  /** All bytes that have been passed to `write`. */
  readonly writtenBytes: number;
  /** Whether `drained` will be called. It must be true once `unsentBytes` has reached `UNSENT_BYTES_MIN`. */
  readonly needsDrain: boolean;
  /** Whether `endOutput` or `closeAfterOutput` has been called. */
  readonly isOutputEnded: boolean;
  /** Whether the output has ended, and all of it has been sent. */
  readonly isOutputFinished: boolean;
  /** Whether `destroy` would lose nothing of what has been sent. */
  isDelivered(): boolean;
  /** Called once, before any other method. */
  start(listener: TransportListener): void;
  /** Accepts any amount. A string has one character per byte. */
  write(data: string | Buffer): void;
  pauseInput(): void;
  /** Does nothing unless the input is paused. */
  resumeInput(): void;
  /** Ends the output. The transport closes when the client has ended its input too. */
  endOutput(): void;
  /**
   * Closes when all output has been sent. `maySend` is true if the client may be in the middle of sending.
   */
  closeAfterOutput(maySend: boolean): void;
  /** Closes at once, and discards unsent output. */
  destroy(): void;
}
