/** The exit codes of paxosctl and the kubectl plugin. All programs share `ok` and `usage`. */
export const EXIT = {
  /** The command succeeded. */
  ok: 0,
  /** The result is negative: for example, the key does not exist, or the cluster has no leader. */
  no: 1,
  /** The arguments are invalid, and nothing was attempted. */
  usage: 2,
  /** The server did not respond. */
  unreachable: 3,
  /** A replica or the program itself refused the request, and nothing was changed. */
  refused: 4,
  /** The outcome is unknown: the request may have been executed. */
  unknown: 5,
} as const;

export type ExitCode = (typeof EXIT)[keyof typeof EXIT];
