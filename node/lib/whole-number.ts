/** Whether a value of unknown origin is a safe integer that is not negative. */
export function isWholeNumber(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}
