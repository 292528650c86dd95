/** Mutants of the cluster version, which keeps replicas of different releases in the same state. */
import type { Mutant } from './mutant.ts';

const GATE = 'src/replica/writes/version-gate.ts';
const GATE_TESTS = 'src/replica/writes/version-gate.test.ts';
const NEEDED = 'src/kv/execution/version-needed.ts';

export const VERSION_MUTANTS: readonly Mutant[] = [
  {
    name: 'version: raised before all members support it',
    file: 'src/replica/members/cluster-version-upgrade.ts',
    replace: 'configuration.members.every(({ id }) => this.supports(id) >= version)',
    by: 'configuration.members.some(({ id }) => this.supports(id) >= version)',
    why: 'a member of an older release gets entries that it cannot apply',
  },
  {
    name: 'version: rises without a request',
    file: 'src/replica/members/cluster-version-upgrade.ts',
    replace: 'version > VERSION_AUTOMATIC_MAX || ',
    by: '',
    why: 'the previous release can no longer take over, although nobody has finished the upgrade',
  },
  {
    name: 'version: a request ignores the members',
    file: 'src/replica/members/cluster-admin.ts',
    replace: 'if (obstacles.length > 0) return',
    by: 'if (obstacles.length < 0) return',
    why: 'a member of an older release gets entries that it cannot apply',
  },
  {
    name: 'version: gate admits every command',
    file: GATE,
    replace: 'if (isAgreedOn(code, args, version())) return write(code, args, sink, token);',
    by: 'if (version() > 0) return write(code, args, sink, token);',
    why: 'the log contains a command that an older release does not know',
  },
  {
    name: 'version: wrapped commands are not checked',
    file: NEEDED,
    replace: 'version = Math.max(version, versionNeeded(inner.code, inner.args));',
    by: 'version = Math.max(version, Math.min(0, inner.code));',
    why: 'a transaction brings a new command into the log of an older cluster',
  },
  {
    name: 'version: new options are not checked',
    file: NEEDED,
    replace: 'Math.max(command.since, command.versionOfArguments?.(args) ?? 0)',
    by: 'command.since',
    why: 'a newer replica executes an option that an older one rejects',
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
