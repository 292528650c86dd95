/** A replica diverges if a quorum of the voters has other data. It then stops, and keeps its directory. */
import { number, object, type Parsed, text } from './response-fields.ts';

export const DIVERGENCE = object({
  /** The slot at which the digests were compared, or 0 if the record of it is lost. */
  slot: number,
  /** Which digests differ, and which replicas agree. */
  evidence: text,
});
export type Divergence = Parsed<typeof DIVERGENCE>;

/** With the value `true`, a client accepts the backup of a replica that has diverged. */
export const DIVERGED_BACKUP_HEADER = 'paxoskv-accept-diverged';

export const DIVERGENCE_REMEDY =
  'The replica that differs may be the only one with some acknowledged writes, so back it up before you replace it. See the runbook PaxosKVReplicasDiverged';

/** Completes a sentence whose subject is the replica. */
export function divergenceText({ evidence }: Divergence): string {
  return `has stopped because its data differs from that of a quorum: ${evidence}`;
}

/** What the status of a replica says about differences. */
export interface DivergenceReport {
  readonly name: string;
  readonly divergence?: Divergence | undefined;
  readonly differences?: readonly string[] | undefined;
}

/** Names the replicas of one cluster that have diverged, or else the first difference that any has found. */
export function divergenceFinding(replicas: readonly DivergenceReport[]): string | undefined {
  const stopped = replicas.flatMap(({ name, divergence }) =>
    divergence === undefined ? [] : [`${name} ${divergenceText(divergence)}.`],
  );
  if (stopped.length > 0) return stopped.join(' ');
  return replicas.flatMap(({ name, differences = [] }) =>
    differences.map((each) => `${name} reports: ${each}.`),
  )[0];
}

/** Returns the finding and its remedy, or undefined if no replica has found a difference. */
export function divergenceAdvice(replicas: readonly DivergenceReport[]): string | undefined {
  const finding = divergenceFinding(replicas);
  return finding && `${finding} ${DIVERGENCE_REMEDY}.`;
}
