/**
 * Buffer methods that Node.js has but its type declarations omit. They are the fastest way to convert bytes
 * to strings.
 */
interface Buffer {
  latin1Slice(start?: number, end?: number): string;
  latin1Write(text: string, offset?: number, length?: number): number;
}
