/** Every bound of the driver, with its reason. Times in milliseconds, sizes in bytes. */

/** The core's clock: short against the election timeout (600), long against the cost of a tick (a few µs). */
export const TICK_MS = 10;

/** A batch that fills a frame well below the link's limit; larger ones only delay the first command in them. */
export const BATCH_BYTES_MAX = 1024 * 1024;

/** A second batch leaves while one is in flight only when this much has gathered: else it gathers on. */
export const BATCH_EAGER_BYTES = 64 * 1024;

/** Batches in flight at most, well below alpha: enough to fill a link with a long round trip. */
export const BATCHES_IN_FLIGHT_MAX = 32;

/** Writes of this replica's servers that wait or are in flight; beyond it servers stop reading their sockets. */
export const PENDING_BYTES_MAX = 64 * 1024 * 1024;
export const PENDING_REQUESTS_MAX = 200_000;

/** Reads that wait for their round; beyond it servers stop reading their sockets, as for writes. */
export const PENDING_READS_MAX = 200_000;

/** Bytes of the arguments of those reads: few have many, but a hundred thousand names of keys are megabytes. */
export const PENDING_READS_BYTES_MAX = 64 * 1024 * 1024;

/**
 * Work (`Store.work`) that is expected of one batch. One of tiny commands would
 * take 0.2 s if its bytes alone were bounded. A command that costs more by itself goes alone.
 */
export const BATCH_WORK_MAX = 2_500;

/** After so much work, about 50 ms, a batch pauses before its next command, even beyond `APPLY_BACKLOG_BYTES_MAX`. */
export const UNPAUSED_WORK_MAX = 20_000;

/** Work of what is applied, and of what is read, in one turn; then others run: about 10 ms each. */
export const APPLY_WORK_MAX = 2_500;
export const READ_WORK_MAX = 2_500;

/** Applying ends its turn after this time, too: in a large collection or on a slow processor the same work takes ten times as long. */
export const APPLY_MS_MAX = 4;
/** When a chosen slot has waited so long, turns grow with the time that others take: well before `WRITE_DEADLINE_MS`. */
export const APPLY_LATE_MS = 200;
/** Such a turn stays short against the election timeout. */
export const LATE_APPLY_MS_MAX = 100;
/** A follower that is late lets a proposal wait until the first tick after this time: its vote may be needed, and after 300 ms the leader repeats it. */
export const ACCEPT_DELAY_MS_MAX = 250;
/** Work between two looks at the clock. */
export const UNTIMED_WORK_MAX = 32;

/**
 * Turns without a step of a long read (`KEYS`) after one with a step, which takes a millisecond or two. A command goes through several
 * turns: with a step in each it would take ten times as long. Turns without work cost nothing, so that an idle replica's reads do not wait.
 */
export const REST_TURNS = 3;

/** Chosen and not applied yet: what is over it is applied at once, for others can wait and memory can't. */
export const APPLY_BACKLOG_BYTES_MAX = 64 * 1024 * 1024;
/** From so much on catch-up fetches no more. It lasts until the request is repeated. */
export const FETCH_BACKLOG_BYTES_MAX = APPLY_BACKLOG_BYTES_MAX / 2;

/** Bundles that followers have forwarded and that wait for their slot; more are dropped and come again. */
export const FORWARDED_WAITING_BYTES_MAX = 64 * 1024 * 1024;

/** How often a leader sends the time of the log to the others: the next leader continues from it. */
export const LOG_TIME_MS = 1_000;
/** So far ahead of the clocks of a majority it is worth a word: as much as clocks may differ before an alert says so. */
export const LOG_TIME_AHEAD_MS = 5_000;

/**
 * A write without an answer after this time is answered with what is known: not done, or unknown. An election takes less, and usual clients wait
 * a little longer: from 2 s on they give up, and some send it again by themselves.
 */
export const WRITE_DEADLINE_MS = 1_800;
/** The same for reads. */
export const READ_DEADLINE_MS = 1_800;
/**
 * A client that waits in `BLPOP` and is offered an element takes it within two rounds of the log. When its replica does not for so long, others
 * get it: longer than an election.
 */
export const OFFER_MS_MAX = 1_000;
/** Reads with `XREAD BLOCK` that look again in one turn when a stream has grown: about 10 ms. */
export const WAITING_READS_PER_TURN = 1_000;
/** What the log did not take for a client that waits is sent again after this time. */
export const WAIT_RETRY_MS = 100;
/** A read that goes through many keys (`KEYS`) may take so long once it has begun to wait for its turn: it has a result only at its end. */
export const LONG_READ_MS_MAX = 5_000;

/** Without a leader for longer than an election takes, requests are refused at once instead of waiting. */
export const LEADERLESS_GRACE_MS = 1_000;

/** Bytes that a replica has forwarded and not yet applied: what is undecided when the leader is lost. */
export const FORWARDED_BYTES_MAX = 8 * 1024 * 1024;

/** A forwarded bundle that is not applied after this time is sent again: the leader takes each once. */
export const FORWARD_REPEAT_MS = 300;
/** Bytes sent again at a time: what was lost is rarely more, and an overloaded leader is not loaded further. */
export const FORWARD_REPEAT_BYTES = 1024 * 1024;

/** One chunk of catch-up: 10 ms of a disk's and a link's time, so that writes hardly wait behind it. */
export const FETCH_BYTES = 1024 * 1024;
/** A chunk is longer, up to this, while the log grows fast: half of the longest frame. */
export const FETCH_BYTES_MAX = 16 * 1024 * 1024;
/** Both ends handle a chunk in one step, a microsecond or two for each entry. A usual chunk holds so many of the shortest writes. */
export const FETCH_ENTRIES_MAX = 10_000;

/** Writes that wait for the disk: over it what brings more is dropped, and comes again. A disk that hangs must not fill the memory. */
export const UNWRITTEN_BYTES_MAX = 64 * 1024 * 1024;

/**
 * Expired keys that one batch deletes, on every replica: as much work as its commands may be. The rest
 * follow with the next batches, at once; commands do not see them any more.
 */
export const EXPIRE_KEYS_MAX = 2_500;
/** The same in a cluster with replicas of an older release. */
export const EXPIRE_KEYS_MAX_BEFORE = 1_000;

/** Further behind than this for `BEHIND_MS`, a replica says that it is not ready. */
export const BEHIND_SLOTS_MAX = 1_000;
export const BEHIND_MS = 10_000;

/** Entries read from the log at a time while it is replayed. */
export const REPLAY_BYTES = 1024 * 1024;

/** Slots in flight at most, for the whole life of a cluster: sixteen times what a busy one uses. */
export const ALPHA = 512;

/** Slots that a voter may lack and still count as caught up: as much as may be in flight. */
export const CAUGHT_UP_SLOTS_MAX = 2 * BATCHES_IN_FLIGHT_MAX;

/** A change of members or a transfer that is not complete after this time is answered with "unknown". */
export const ADMIN_DEADLINE_MS = 5_000;
/**
 * How long a leader that shuts down tries to transfer leadership: one transfer that fails, and one that
 * succeeds.
 */
export const DRAIN_TRANSFER_MS_MAX = 2_000;
/** How often it transfers leadership again when other replicas that shut down give it back. */
export const DRAIN_TRANSFERS_MAX = 3;
/** Operators send few requests at a time; more than this come from a program in a loop. */
export const ADMIN_REQUESTS_MAX = 16;

/** How often a replica with a full disk looks whether space has been made. */
export const SPACE_RETRY_MS = 1_000;
