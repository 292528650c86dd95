/** The versions of the RDB format, by the release that introduced them. Valkey also reads those up to 11. */
export const RDB_VERSION = {
  /** That of Redis 2.6, the first release with `DUMP`. */
  oldest: 6,
  redis5: 9,
  redis7: 10,
  redis72: 11,
  redis74: 12,
  redis88: 14,
  valkey9: 80,
} as const;

/** The servers differ only in their versions above 11, and in how they encode expiring hash fields. */
export const RDB_TARGETS = ['redis', 'valkey'] as const;

export type RdbTarget = (typeof RDB_TARGETS)[number];
