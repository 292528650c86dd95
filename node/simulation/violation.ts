/** Thrown by a checker. The message begins with the name of the violated invariant. */
export class Violation extends Error {
  override readonly name = 'Violation';
}
