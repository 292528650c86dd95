/** The limits of the gateway, each with its reason. */
import type { BackoffPolicy } from '../../lib/retry/backoff.ts';

const KIB = 1024;

/** The interval of `Gateway.tick`, and so the longest delay of a confirmation that nothing waits for. */
export const TICK_MS = 50;

/** A longer gap between ticks is a pause of the gateway, which must not count against anybody else. */
export const TICK_GAP_MS_MAX = 2 * TICK_MS;

/** A replica that has missed three statuses cannot testify about the others. */
export const WITNESS_SILENCE_MS_MAX = 300;

/** A replica is dead after this much unexplained silence. An election takes about as long. */
export const SUSPICION_MS_MAX = 700;

/**
 * If all replicas are silent, they may all be applying the same long command. After this time, the gateway
 * reconnects anyway, because TCP retransmits ever more rarely.
 */
export const SILENCE_MS_MAX = 10_000;

/**
 * After the first answer, a starting gateway waits this long for its other endpoints: two lost SYN packets.
 */
export const START_MS_MAX = 3_500;

/** A connection stays at a working replica at least this long, so that it does not chase an election. */
export const SETTLE_MS = 1_000;

/** A request that this many replicas in a row have worked on and given up would fail everywhere. */
export const FAILED_ATTEMPTS_MAX = 10;

/** A connection that the preferred replica keeps refusing, as at its limit of clients, stays ever longer. */
export const STAY_BACKOFF: BackoffPolicy = { initialMs: SETTLE_MS, maxMs: 300_000, jitter: 'none' };

/**
 * A replica has failed if it lacks a quorum this long after another has one. This allows for a late status.
 */
export const STRANDED_MS_MAX = 500;

/** At a stop, an idle connection without a replica closes after this time, which allows for an election. */
export const DRAIN_QUIET_MS = 2_000;

/** The moves that no request waits for are gradual, because each may be a write to the log. */
export const MOVES_PER_TICK_MAX = 100;

/** The delay before a connection is resumed again when its streams keep failing. */
export const RESUME_BACKOFF: BackoffPolicy = { initialMs: TICK_MS, maxMs: 400, jitter: 'none' };

/** This many connections may outlive their sockets. The limit on connections counts only sockets. */
export const ORPHANS_MAX = 1_000;

/** An application is not read while this much of its input waits to be sent. It is one read of a socket. */
export const UNSENT_BYTES_MAX = 64 * KIB;

/** Without a quorum, it is read further, because the end of its input may lie behind a large request. */
export const HELD_BYTES_MAX = 4096 * KIB;

/**
 * A client that sends requests and closes without reading relies on them to run, also during an election. A
 * longer wait counts as a loss of the quorum, in which the client may have given up instead.
 */
export const ELECTION_MS_MAX = 1_000;

/** A client that leaves after waiting this long may have timed out. One that sends and leaves is quicker. */
export const RETRY_WAIT_MS = 250;

/** After a pause this long, the gateway cannot tell a client that has timed out from one that left at once. */
export const LONG_PAUSE_MS = 500;

/** A client that leaves within this many ticks after a late reply may not have read it. */
export const LATE_REPLY_TICKS = 10;

/** A late reply with popped elements stays unconfirmed for this many ticks. A crash meanwhile repeats them. */
export const LATE_POP_TICKS = 2;

/** A client without room for another job sends no receipt. A split waits twice this long for deliveries. */
export const RECEIPT_TICKS = 10;

/** The socket of such a client is probed in the last but one of this many ticks. Together they are shorter than a late reply. */
export const PROBE_TICKS = 3;

/** A write that may be a retry waits at least this many ticks, of which the first can follow at once. */
export const SUSPECT_TICKS = 2;

/** This much of a pipeline is kept after it has been answered, because its client would retry all of it. */
export const PIPELINE_BYTES_MAX = 4096 * KIB;

/** This much is kept even while memory is scarce. */
export const SHORT_PIPELINE_BYTES_MAX = 4 * KIB;

/** Input that keeps arriving for longer without a break is no pipeline, but the requests of many callers. */
export const PIPELINE_TICKS_MAX = 100;

/** The gateway remembers one abandoned write for this many bytes of buffers. It takes a fifth of that. */
export const BUFFER_BYTES_PER_ABANDONED_WRITE = KIB;

/** The notes of closed connections are sent again if no replica has confirmed them after this time. */
export const NOTES_REPEAT_MS = 500;

/** The requests of one connection that the gateway refuses itself. Further ones get no reply. */
export const REFUSALS_MAX = 10_000;

/** A connection may hold this much input, and this much of a reply, without waiting for its turn. */
export const ALLOWANCE_BYTES = 4 * KIB;

/** The credit for output of a connection with short replies. */
export const WINDOW_BYTES_MIN = 8 * KIB;

/** The credit for output of a connection with long replies: 500 MB/s at a round trip of 1 ms. */
export const WINDOW_BYTES_MAX = 512 * KIB;

/** A large window that is not used in this time is taken back, so that idle pools do not hoard credit. */
export const UNUSED_WINDOW_MS_MAX = 1_000;

/** A connection loses its turn unless it grows by `TURN_STEP_BYTES` in `TURN_STEP_MS`. */
export const TURN_STEP_BYTES = 64 * KIB;
export const TURN_STEP_MS = 150;

/** How long an application may read nothing while memory is scarce or after its end, as at a replica. */
export const UNREAD_MS_MAX = 30_000;

/** The same for a connection that has helped to exhaust the memory, because all other applications wait. */
export const EXHAUSTED_UNREAD_MS_MAX = 2_000;

/** An application that has sent this much since it last read is still sending its pipeline. */
export const SENDING_BYTES_MIN = 256 * KIB;
/** It may do so for this long without reading, while memory is scarce. */
export const SENDING_MS_MAX = 300_000;

/** If memory stays exhausted this long without any reply, the largest connections are closed. */
export const EXHAUSTED_MS_MAX = 10_000;

/**
 * In a sharded cluster, a request is held back for at most this many bytes to find its key. That covers the
 * text of BullMQ's longest script. A later key costs a redirection.
 */
export const HEAD_BYTES_MAX = 60 * KIB;

/** The first key of `XREADGROUP` with all its options, within `PXKV.ONCE`, is among this many words. */
export const HEAD_WORDS_MAX = 16;

/** A replica refuses a longer line, so the gateway need not wait for its end. */
export const LINE_BYTES_MAX = 64 * KIB;

/** With the order `slot`, a longer request is streamed to its shard, and does not run beside others. */
export const WHOLE_REQUEST_BYTES_MAX = 1024 * KIB;

/**
 * The lanes of a connection take no further request beyond this size, which is about 7,000 short requests.
 * The same limit applies to the replies that wait for an earlier one.
 */
export const LANES_BYTES_MAX = 2048 * KIB;

/** A lane takes no further part while this much of its input waits for credit. */
export const LANE_UNSENT_BYTES_MAX = 256 * KIB;

/** A gateway reports for this long that the order `connection` has slowed a pipeline down. */
export const SLOWED_MS = 60_000;

/** An application may send a slowed pipeline many times per second, so the log mentions only a few. */
export const SLOWED_LOG_INTERVAL_MS = 600_000;

/** The memory of a kept subscription apart from its name: the header of a string, and its entry in a set. */
export const KEPT_TOPIC_BYTES = 64;
