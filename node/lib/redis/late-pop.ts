/** The rule for late replies to blocking pops, which replicas and gateways share. */

/**
 * A client that has ended its input behind a blocking pop is taken to have given up if the reply takes longer.
 * TCP does not distinguish it from a client that still reads, such as `nc -N`.
 */
export const LATE_POP_MS = 500;
