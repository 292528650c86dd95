/**
 * The state of `CLIENT PAUSE`. It is stored as a setting, so it is part of the digest and of snapshots. The
 * servers hold requests back for as long as it exists. See `replica/pause/client-pause.ts`.
 */
import { type Definitions, LIMIT_PREFIX, settingsReader } from './definitions.ts';

/** This name is written in snapshots, so it must never change. */
const SETTING = `${LIMIT_PREFIX}client-pause`;

export type PauseMode = 'write' | 'all';

/** The times are in log time. */
export interface Pause {
  readonly mode: PauseMode;
  /** When the pause ends unless it is enforced, or 0 if every announcement has been followed up. */
  readonly announcedUntilMs: number;
  /** It is 0 while the pause is only announced. Otherwise the log refuses the writes of clients. */
  readonly enforcedUntilMs: number;
}

export const pauseOf = settingsReader((texts): Pause | undefined => {
  const [mode, announcedUntilMs, enforcedUntilMs] = texts.get(SETTING)?.split(' ') ?? [];
  if (mode === undefined) return undefined;
  return {
    mode: mode as PauseMode,
    announcedUntilMs: Number(announcedUntilMs),
    enforcedUntilMs: Number(enforcedUntilMs),
  };
});

export function setPause(definitions: Definitions, pause: Pause | undefined): void {
  if (pause === undefined) definitions.delete('setting', SETTING);
  else
    definitions.set('setting', SETTING, `${pause.mode} ${pause.announcedUntilMs} ${pause.enforcedUntilMs}`);
}

export function endOf({ announcedUntilMs, enforcedUntilMs }: Pause): number {
  return Math.max(announcedUntilMs, enforcedUntilMs);
}
