/** A request that runs in lanes. It has one *part* for each of its hash slots, and collects their replies. */

/** What a lane sends to the shard of one hash slot. */
export class Part {
  readonly request: LaneRequest;
  readonly slot: number;
  /** It is dropped when the part has been answered. */
  text: string;
  /** The number of commands in `text`. Only the reply to the last one counts. */
  readonly commands: number;
  /** The position of the part in the input of its lane. */
  end = 0;
  /** How often a shard has disowned the part. */
  redirections = 0;

  constructor(request: LaneRequest, slot: number, text: string, commands = 1) {
    this.request = request;
    this.slot = slot;
    this.text = text;
    this.commands = commands;
  }
}

const NO_PARTS: readonly Part[] = [];

export abstract class LaneRequest {
  /** Increases with each request of a connection. */
  number = 0;
  /** The offset of its end in the input of its connection. */
  end = 0;
  isDelivered = false;
  /**
   * The invalidations that a shard has sent after its reply to this request, and that must not overtake it.
   */
  pushes = '';
  /** The size of the replies that have been received and not yet taken. */
  replyBytes = 0;

  abstract get isAnswered(): boolean;

  /**
   * Takes the next piece of the reply to a part. `mayKeep` tells whether replies of some size fit in memory.
   */
  abstract receive(part: Part, piece: string, isLast: boolean, mayKeep: (bytes: number) => boolean): void;

  /** Returns the parts that have become due since the last call. */
  takeParts(): readonly Part[] {
    return NO_PARTS;
  }

  /** Returns the application's reply in pieces. The request must be answered. */
  abstract takeReply(): Iterable<string>;
}

/** A request for one hash slot. Its reply is passed on unchanged, and need not fit in memory. */
export class WholeRequest extends LaneRequest {
  #pieces: string[] = [];
  #isAnswered = false;

  get isAnswered(): boolean {
    return this.#isAnswered;
  }

  receive(_part: Part, piece: string, isLast: boolean): void {
    this.#pieces.push(piece);
    this.replyBytes += piece.length;
    this.#isAnswered = isLast;
  }

  /** It also returns the beginning of a reply that is incomplete. */
  takeReply(): readonly string[] {
    const pieces = this.#pieces;
    this.#pieces = [];
    return pieces;
  }
}
