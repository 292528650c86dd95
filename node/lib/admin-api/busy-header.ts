/** Marks a probe response that the liveness thread sent because the main thread was busy. */
export const BUSY_HEADER = 'paxoskv-busy';
