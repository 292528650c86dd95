/** Mutants of the cluster version, which keeps replicas of different releases in the same state. */
import type { Mutant } from './mutant.ts';

const GATE = 'src/replica/writes/version-gate.ts';
const GATE_TESTS = 'src/replica/writes/version-gate.test.ts';

export const VERSION_MUTANTS: readonly Mutant[] = [
  {
    name: 'version: rises without a request',
    file: 'src/replica/members/cluster-version-upgrade.ts',
    replace: 'configurations.isServed ||',
    by: 'configurations.version === VERSION ||',
    why: 'the previous release can no longer take over, although nobody has finished the upgrade',
  },
  {
    name: 'version: the leader proposes writes below the served version',
    file: 'src/replica/proposals/proposer.ts',
    replace: 'if (!this.#core.configurations.isServed) return;\n    if (!mayWrite',
    by: 'if (!mayWrite',
    why: 'a request runs under the rules of an old version, which no server follows any more',
  },
  {
    name: 'version: a request ignores the members',
    file: 'src/replica/members/cluster-admin.ts',
    replace: 'if (obstacles.length > 0) return',
    by: 'if (obstacles.length < 0) return',
    why: 'a member of an older release gets entries that it cannot apply',
  },
  {
    name: 'version: later write overtakes a held one',
    file: GATE,
    replace: 'if (earlier === undefined) {',
    by: 'if (earlier === undefined || isAgreedOn(code, args, version())) {',
    why: 'the commands of one connection take effect out of order',
    seenBy: {
      file: GATE_TESTS,
      name: 'a new command waits for the version with what its client sent later, and other clients go on',
    },
  },
];
