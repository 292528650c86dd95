/** The limits of pub/sub and of client-side caching. */
const KIB = 1024;
const MIB = 1024 * KIB;

/** A frame takes no more elements beyond this size, because the leader's heartbeats share its connection. */
export const FRAME_LIST_BYTES = 256 * KIB;
/** An unacknowledged frame is resent after this time, like the frames of consensus. */
export const REPEAT_MS = 300;
/** A peer that acknowledges nothing for this long no longer delays `SUBSCRIBE`. */
export const SLOW_PEER_MS = 1_000;
/**
 * The limit for a client's unread pushes. It is Redis's hard limit for subscribers, and twice the largest
 * message.
 */
export const UNREAD_PUSHES_BYTES_MAX = 32 * MIB;
/** The approximate memory overhead of a subscription or a tracked key, excluding its name. */
export const ENTRY_BYTES = 256;
/**
 * The memory for the keys that a replica tracks for all its clients. Beyond it, the oldest are invalidated.
 */
export const TRACKED_BYTES_MAX = 64 * MIB;
/** The number and length of a client's `BCAST` prefixes. Each is compared with all others, without a pause. */
export const PREFIXES_MAX = 1_024;
export const PREFIX_BYTES_MAX = 4 * KIB;
/**
 * A replica that has been stale for this long invalidates its clients' caches. Most elections take less time.
 */
export const CUT_OFF_MS = 1_500;
/** The steps of pattern matching that a resumption may take without a pause. */
export const REPLAY_STEPS_MAX = 4 * MIB;
/** An idle subscriber's position is saved this often, because a restarted replica has no older history. */
export const POSITION_UPDATE_MS = 500;
/** Subscribers behind gateways count as moving for this long after one has left or arrived. */
export const MOVE_MS = 1_000;
/** Beyond this many changed channels, a move delays the reply of every `PUBLISH`. */
export const MOVED_NAMES_MAX = 16 * KIB;
/** A reply waits for them for at most this long, which covers an election and the moves after it. */
export const MOVES_WAIT_MS_MAX = 3_000;
/** Message logging ends when a leader has seen no subscriber behind a gateway for this long. */
export const LOGGING_UNUSED_MS = 60_000;
/** The recent messages that a replica keeps for the other shards. Each request may scan them all. */
export const OUTGOING_BYTES_MAX = 8 * MIB;
/** The messages that another shard gets at once, and publishes in one command. A larger one travels alone. */
export const RELAYED_BYTES_MAX = 2 * MIB;
/** The largest channel and payload that reach another shard. Only a script can publish more. */
export const RELAYED_MESSAGE_BYTES_MAX = 17 * MIB;
