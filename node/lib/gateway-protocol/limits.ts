/** The sizes and intervals on which a gateway and a replica agree. */

/** The most input or output in one frame. The writer splits anything longer. */
export const PAYLOAD_BYTES_MAX = 64 * 1024;

/** The longest state of a connection. A connection with a longer state cannot be resumed. */
export const STATE_BYTES_MAX = 512 * 1024;

/** The most that the topics in a state may take. A replica refuses a state with more. */
export const LISTED_TOPICS_BYTES_MAX = 64 * 1024;

/** A subscription with a longer name cannot be resumed, because a frame holds only whole topics. */
export const TOPIC_NAME_BYTES_MAX = 64 * 1024;

/** A frame takes no more topics beyond this size. A replica subscribes to those of one frame without a pause. */
export const TOPICS_PIECE_BYTES = 256 * 1024;

/** The longest body of any frame. */
export const BODY_BYTES_MAX = 1024 * 1024;

/**
 * The bytes that each side may send on a new stream before it receives credit. This is
 * small enough for 10,000 streams. The receiver grants more to the streams that use it up.
 */
export const INITIAL_CREDIT_BYTES = 4 * 1024;

/** How often a replica sends its status. */
export const STATUS_INTERVAL_MS = 100;

/** How often a gateway sends a ping on each link. */
export const PING_INTERVAL_MS = 300;

/** A replica closes a link on which it has received nothing for this long. */
export const GATEWAY_SILENCE_MS_MAX = 5000;

/** How often a gateway renews its sessions. */
export const RENEW_INTERVAL_MS = 5000;

/** The longest time for which a gateway may wait for a quorum. */
export const QUORUM_TIMEOUT_MS_MAX = 3_600_000;

/** The most notes in one frame. They become one command, which must stay far below the size of a batch. */
export const NOTES_MAX = 4096;
