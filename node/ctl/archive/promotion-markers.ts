/**
 * The files through which a standby tells its primary, by way of the primary's archive, whether it has been
 * promoted. A missing marker proves nothing unless the standby uses this archive and can write to it, so the
 * standby first announces itself. Neither file is ever replaced or removed, which suits locked buckets.
 */
import type { Destination } from './destination.ts';

const FOLDER = 'standbys/';

/** A standby between two forced promotions. It has the same number of promotions as its primary. */
export interface MarkedStandby {
  readonly cluster: string;
  readonly promotions: number;
}

export type StandbyMark = 'following' | 'promoted';

/** Returns undefined if the standby has not announced itself. */
export async function markOf(
  destination: Destination,
  standby: MarkedStandby,
): Promise<StandbyMark | undefined> {
  const names = await destination.list(FOLDER);
  return (['promoted', 'following'] as const).find((mark) => names.includes(nameOf(standby, mark)));
}

export async function announceStandby(destination: Destination, standby: MarkedStandby): Promise<void> {
  if ((await markOf(destination, standby)) === undefined) await write(destination, standby, 'following');
}

/** Must succeed before the promotion. Writes nothing for a standby for which the archive does not vouch. */
export async function markPromotion(destination: Destination, standby: MarkedStandby): Promise<void> {
  if ((await markOf(destination, standby)) === 'following') await write(destination, standby, 'promoted');
}

async function write(destination: Destination, standby: MarkedStandby, mark: StandbyMark): Promise<void> {
  await destination.write(FOLDER + nameOf(standby, mark), [Buffer.from(`${new Date().toISOString()}\n`)]);
}

function nameOf({ cluster, promotions }: MarkedStandby, mark: StandbyMark): string {
  return `${cluster}-${promotions}.${mark}`;
}
