/** Every second round runs in reverse order, so that no system always follows the same other one. */
export function inTurn<T>(participants: readonly T[], round: number): readonly T[] {
  return round % 2 === 1 ? participants : participants.toReversed();
}
