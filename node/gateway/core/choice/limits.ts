/** The limits of the choice of a replica, each with its reason. */

/** How much better a follower must be than the leader. */
export interface Margins {
  /** It must be nearer by this time, and save it on each request. */
  readonly gainMs: number;
  /** It must also be nearer by this share of the leader's round-trip time. */
  readonly gainShare: number;
  /** With leases, a read may take longer than at the leader by this share, which counts as equally long. */
  readonly detourShare: number;
}

/** Zones are at least 0.5 ms apart, and the round trips within a zone differ by about 0.1 ms. */
export const MARGINS_TO_MOVE: Margins = { gainMs: 0.3, gainShare: 0.5, detourShare: 0.1 };

/** The gap between the two sets keeps the noise of the measurements from moving connections. */
export const MARGINS_TO_STAY: Margins = { gainMs: 0.15, gainShare: 0.25, detourShare: 0.15 };

export interface ChoicePace {
  /** A round-trip time is the shortest of at least this many probes that found both processes idle. */
  readonly idleProbes: number;
  /** The first move to a follower needs this long a time of measurements that favor it. */
  readonly confirmMs: number;
  /** Any other move that no fault forces needs this long. */
  readonly dwellMs: number;
}

/** A new gateway finds the nearest replica within about 3 s. The chance that 12 probes all wait is tiny. */
export const CHOICE_PACE: ChoicePace = { idleProbes: 12, confirmMs: 1_000, dwellMs: 10_000 };

/** The wait for a follower doubles whenever the gateway leaves one, up to this time. */
export const RETURN_MS_MAX = 320_000;

/** Departures are forgotten after this long without one. */
export const DEPARTURE_MEMORY_MS = 2 * RETURN_MS_MAX;

/** Distances rarely change, and a replica may have the links of thousands of gateways. */
export const PROBE_INTERVAL_MS = 1_000;

/** A new link is probed more often, but not forever if its replica is never idle. */
export const EARLY_PROBES_MAX = 100;

/** Replicas report ten times a second, so a follower that keeps up seems to lag by up to half of this. */
export const LAG_MS_MAX = 300;

/** A follower is left after a problem of this length that the leader does not have. */
export const TROUBLE_MS_MAX = 500;

/** A follower may be busy or lack a quorum this long while another replica serves. Elections are shorter. */
export const ABSENCE_MS_MAX = 2_000;
