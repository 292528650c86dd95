/** The exit codes of paxosctl. */
export const EXIT = {
  /** Success. */
  ok: 0,
  /** A negative result: no such key, a difference, damage, no leader. */
  no: 1,
  /** Invalid arguments; nothing was tried. */
  usage: 2,
  /** No answer. */
  unreachable: 3,
  /** A replica or paxosctl refused; nothing was changed. */
  refused: 4,
  /** It may have been done, or the result is unknown. */
  unknown: 5,
} as const;

export type ExitCode = (typeof EXIT)[keyof typeof EXIT];
