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

/** The servers for which RDB data can be written. A name with a number also stands for earlier releases. */
export const RDB_TARGETS = ['redis', 'valkey', 'redis-8.6', 'valkey-9.0'] as const;

export type RdbTarget = (typeof RDB_TARGETS)[number];

/** The families differ in their versions above 11, and in how they encode expiring hash fields. */
export type ServerFamily = 'redis' | 'valkey';

interface Dialect {
  readonly family: ServerFamily;
  /** See `BOUNDARY_SIZES` in `encoder/listpack.ts`. */
  readonly padsBoundaries: boolean;
}

export const DIALECTS: Readonly<Record<RdbTarget, Dialect>> = {
  redis: { family: 'redis', padsBoundaries: false },
  valkey: { family: 'valkey', padsBoundaries: false },
  'redis-8.6': { family: 'redis', padsBoundaries: true },
  'valkey-9.0': { family: 'valkey', padsBoundaries: true },
};
