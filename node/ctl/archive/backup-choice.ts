/** Decides whether a backup is kept. */

/** Whether one other digest has more votes than that of the backup. `votes` has the digest of each replica that reported one. */
export function isOutvoted(digest: string, votes: readonly string[]): boolean {
  const count = (wanted: string): number => votes.filter((vote) => vote === wanted).length;
  return votes.some((vote) => count(vote) > count(digest));
}
