/** Compares the content digests that replicas have computed at the same slot. */
import type { ContentAnswer } from './content-check.ts';
import type { DigestVerdict } from './digest-comparison.ts';

export interface ContentVerdict {
  readonly state: DigestVerdict['state'];
  readonly digest: string | undefined;
  readonly reason: string;
}

/** `answers` and the result are keyed by replica id. `isAlone` is true if the cluster has only one member. */
export function compareContents(
  answers: ReadonlyMap<string, ContentAnswer>,
  isAlone: boolean,
): Map<string, ContentVerdict> {
  const known = [...answers].filter(([, { digest }]) => digest !== undefined);
  const verdictOf = ({ digest, reason }: ContentAnswer): ContentVerdict => {
    if (digest === undefined) return { state: 'unknown', digest, reason };
    const others = known.filter(([, answer]) => answer.digest !== digest).map(([id]) => id);
    if (others.length > 0)
      return { state: 'different', digest, reason: `its contents differ from those of ${others.join(', ')}` };
    if (known.length > 1) return { state: 'same', digest, reason: '' };
    return isAlone
      ? { state: 'alone', digest, reason: '' }
      : { state: 'unknown', digest, reason: 'no other replica has a content digest' };
  };
  return new Map([...answers].map(([id, answer]) => [id, verdictOf(answer)]));
}

/** Returns the replicas whose digest differs from the majority's, or none if no digest has a majority. */
export function outvoted(verdicts: ReadonlyMap<string, ContentVerdict>): string[] {
  const known = [...verdicts].filter(([, { digest }]) => digest !== undefined);
  const majority = known.find(
    ([, one]) => 2 * known.filter(([, other]) => other.digest === one.digest).length > known.length,
  );
  if (majority === undefined) return [];
  return known.filter(([, { digest }]) => digest !== majority[1].digest).map(([id]) => id);
}

/**
 * Combines the verdicts on both digests of a replica. A difference takes precedence over a failed comparison.
 */
export function combined(
  history: DigestVerdict,
  contents: ContentVerdict,
): Pick<DigestVerdict, 'state' | 'reason'> {
  for (const state of ['different', 'unknown'] as const) {
    const reasons = [history, contents].filter((each) => each.state === state).map(({ reason }) => reason);
    if (reasons.length > 0) return { state, reason: [...new Set(reasons)].join('; ') };
  }
  return { state: history.state, reason: history.reason };
}
