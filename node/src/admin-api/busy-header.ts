/** Marks the answer to a probe that the liveness thread has given, because the main thread is busy. */
export const BUSY_HEADER = 'paxoskv-busy';
