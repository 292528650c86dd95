import assert from 'node:assert/strict';
import type { Subject } from '../subjects.ts';

export interface UnitTest {
  /** Relative to `node/`. */
  readonly file: string;
  /** The full name of the test. */
  readonly name: string;
}

/** A known-bad change at one place in the sources, which the simulator must be able to detect. */
export interface Mutant {
  readonly name: string;
  /** Relative to `node/`. */
  readonly file: string;
  /** Must occur in the file exactly once. */
  readonly replace: string;
  readonly by: string;
  /** Which rule it breaks, and what could then go wrong. */
  readonly why: string;
  /** The simulation that detects it. The default is `replicas`. */
  readonly subject?: Subject;
  /**
   * The unit test that detects a mutant which simulations hardly ever catch. The comment beside the mutant
   * explains why they do not. Quoted text hinders refactoring, so such a mutant must break a safety rule.
   */
  readonly seenBy?: UnitTest;
}

/** Returns the mutated text of the file. Throws unless the text to replace occurs exactly once. */
export function mutate(text: string, mutant: Mutant): string {
  const parts = text.split(mutant.replace);
  const times = parts.length - 1;
  assert.equal(
    times,
    1,
    `mutant "${mutant.name}" does not apply: its text stands ${times} times in ${mutant.file}`,
  );
  return parts.join(mutant.by);
}
