/** What people are told while a restarted primary waits for news of its standbys. */

export const AWAITED_REMEDY =
  'Let the two clusters reach each other, or make sure that the standby was not promoted and run paxosctl resume-writes --standby-is-not-promoted';

export function awaitedText(standbys: readonly string[]): string {
  return `This primary has restarted, and accepts no writes until it has news of standby ${standbys.join(', ')}, which may have been promoted.`;
}
