/** The limits of messages between clients and of client-side caching. */
const KIB = 1024;
const MIB = 1024 * KIB;

/** A frame takes no further element beyond this size: heartbeats of the leader share its connection. */
export const FRAME_LIST_BYTES = 256 * KIB;
/** A frame without an answer is sent again after this time, as those of consensus are. */
export const REPEAT_MS = 300;
/** A peer that confirms nothing for so long holds up neither `SUBSCRIBE` nor `PUBLISH` any longer. */
export const SLOW_PEER_MS = 1_000;
/** The leader sends a peer so much ahead of its confirmations; then publishers wait. */
export const UNCONFIRMED_BYTES_MAX = 4 * MIB;
/** Messages that wait in a replica for the leader, and those that wait for their slot. */
export const WAITING_MESSAGES_BYTES_MAX = 64 * MIB;
/** Pushes that a client has not read: Redis's hard limit for subscribers. Twice the largest message. */
export const UNREAD_PUSHES_BYTES_MAX = 32 * MIB;
/** What a subscription or a tracked key takes in memory beside its name, about. */
export const ENTRY_BYTES = 256;
/** The keys that a replica tracks for all its clients; beyond it the oldest are invalidated. */
export const TRACKED_BYTES_MAX = 64 * MIB;
/** Prefixes of one client with `BCAST`: each is compared with all others. */
export const PREFIXES_MAX = 1_024;
/** A replica that has not been up to date for so long empties its clients' caches. Longer than most elections. */
export const CUT_OFF_MS = 1_500;
