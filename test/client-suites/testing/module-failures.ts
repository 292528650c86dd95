/** Why tests of JSON and search fail. */
import type { Outcome } from './suite.ts';

const REFUSAL = /unknown command '([^']+)': PaxosKV does not support|PaxosKV does not support ([^;]+?)(?: at offset|;)/;

/** Returns the tests that ended with the refusal of a feature that is left out, each with its reason. */
export function refusedTests(outcomes: readonly Outcome[]): Record<string, string> {
  const reasons: Record<string, string> = {};
  for (const { name, detail } of outcomes) {
    const [, command, feature = command] = REFUSAL.exec(detail) ?? [];
    if (feature !== undefined) reasons[name] = `It needs ${feature}, which PaxosKV leaves out.`;
  }
  return reasons;
}

export const REDIS_PY_FAILURES = {};
export const GO_REDIS_FAILURES = {};
