/** Bounds the memory of gateways. All limits follow from the agreed memory budget, `budgetBytes`. */

/** See `MemoryAccount`. */
export interface StateRoom {
  readonly budgetBytes: number;
  readonly stateRoomBytes: number;
}

/** A gateway may always keep this many bytes of replies, whatever the others keep. */
export const GATEWAY_RESERVE_BYTES = 32 * 1024;
/** The memory of a session with its table entries, without the name of its user. */
export const RESUMABLE_SESSION_BYTES = 384;
/** The memory of a kept reply, without its text. */
export const KEPT_REPLY_BYTES = 64;
/** A read with a longer reply is served outside of the log, so that only one replica builds that reply. */
export const KEPT_READ_BYTES_MAX = 256 * 1024;
/**
 * A session leaves this multiple of what it keeps to the other sessions of its gateway, so that connections
 * whose applications do not read cannot stall them.
 */
export const SESSION_HEADROOM_FACTOR = 8;

/**
 * A gateway that keeps more than this part of what the others leave gets room only for short replies. Each
 * dead gateway thus takes only a part of the remaining room, however many of its workers were waiting.
 */
export const GATEWAY_FAIR_SHARE = 1 / 8;
export const SHORT_KEPT_REPLY_BYTES = 1024;

/** What all gateways together may keep beyond their reserves. */
export function sharedBytesMax(budgetBytes: number): number {
  return Math.floor((budgetBytes * 3) / 4);
}

/** One gateway's part of it. A dead gateway leaves enough for the longest reply. */
export function gatewayBytesMax(budgetBytes: number): number {
  return Math.floor((budgetBytes * 3) / 8);
}

/**
 * It is below the gateway's limit, so that the longest reply need not wait until the gateway is idle. A reply
 * never waits for room in the account, which may not come.
 */
export function keptReplyBytesMax({ budgetBytes, stateRoomBytes }: StateRoom): number {
  return Math.min(Math.floor(budgetBytes / 3), Math.max(SHORT_KEPT_REPLY_BYTES, stateRoomBytes));
}

/** The memory of all sessions without their replies, and also that of the reserves of all gateways. */
export function sessionsBytesMax(budgetBytes: number): number {
  return Math.floor(budgetBytes / 4);
}
