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
  'It may be the only replica with some acknowledged writes, so back it up before you replace it. See the runbook PaxosKVReplicasDiverged';

/** Completes a sentence whose subject is the replica. */
export function divergenceText({ evidence }: Divergence): string {
  return `has stopped because its data differs from that of a quorum: ${evidence}`;
}

/** Returns the remedy for the replicas of one cluster, or undefined if none has diverged. */
export function divergenceAdvice(
  replicas: readonly { readonly name: string; readonly divergence?: Divergence | undefined }[],
): string | undefined {
  const findings = replicas.flatMap(({ name, divergence }) =>
    divergence === undefined ? [] : [`${name} ${divergenceText(divergence)}.`],
  );
  return findings.length === 0 ? undefined : `${findings.join(' ')} ${DIVERGENCE_REMEDY}.`;
}
