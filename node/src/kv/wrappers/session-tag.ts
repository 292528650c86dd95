/** Identifies a request of a resumable connection in the log. `codec/session-tag.ts` has its encoding. */

export interface SessionTag {
  /** Identifies the current attachment of a session. */
  readonly handle: number;
  /** The offset of the request's end in the input of its connection. */
  readonly position: number;
  /** The position of the request that the session must have executed last. */
  readonly previous: number;
  /** The gateway has the replies up to this position. */
  readonly confirmed: number;
  /** Set if the gateway has agreed never to send this request again, so that its reply need not be kept. */
  readonly isFinal?: boolean;
}
