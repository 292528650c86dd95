import type { System } from './system.ts';

/** Every second round runs in reverse order, so that no system always follows the same other one. */
export function inTurn<T>(participants: readonly T[], round: number): readonly T[] {
  return round % 2 === 1 ? participants : participants.toReversed();
}

/**
 * Suspends the other systems, as far as they allow it. Idle servers use CPU time too, so each system would
 * otherwise be slowed down by the idle cost of its rivals instead of its own.
 */
export async function giveTurn(systems: readonly System[], system: System): Promise<void> {
  for (const other of systems) if (other !== system) other.suspension?.suspend();
  await system.suspension?.resume();
}

export async function resumeAll(systems: readonly System[]): Promise<void> {
  await Promise.all(systems.map(async ({ suspension }) => await suspension?.resume()));
}
