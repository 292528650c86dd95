/** The exit codes of a replica that the operator acts on. `node/src/process/exit-codes.ts` defines them. */
export const EXIT_USAGE = 2;
export const EXIT_DAMAGED = 3;
export const EXIT_REMOVED = 4;
export const EXIT_OUTDATED = 6;

/** `paxosctl prepare`, the init container, refuses the data directory. */
export const EXIT_PREPARE_REFUSED = 4;
