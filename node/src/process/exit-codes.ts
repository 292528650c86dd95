/** The exit codes of a replica. Supervisors and the operator act on them, so they never change. */

/** A write failed, or the data directory can't be used now: supervisors restart the replica. */
export const EXIT_TRY_AGAIN = 1;
/** An option is invalid, a port cannot be opened, or a limit is too low. */
export const EXIT_USAGE = 2;
/** The data directory is damaged or in use: a restart does not help. */
export const EXIT_REFUSED = 3;
/** The replica has left its cluster permanently, so a restart does not help either. */
export const EXIT_RETIRED = { removed: 4, forgot: 5, superseded: 5, outdated: 6 } as const;
