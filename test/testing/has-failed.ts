import type { TestContext } from 'node:test';

/** Call this in an `after` hook. The type declarations of Node.js omit the property `passed`. */
export function hasFailed(t: TestContext): boolean {
  return !(t as TestContext & { readonly passed: boolean }).passed;
}
