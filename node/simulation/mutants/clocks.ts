/** Bugs that show only after the clocks of one group were far ahead for a moment. */
import type { Mutant } from './mutant.ts';

const READINESS = 'src/replication/plan/readiness.ts';

export const CLOCK_MUTANTS: readonly Mutant[] = [
  {
    name: 'clock accident: give refuses a standby that is ahead without TTLs',
    file: READINESS,
    replace: 'primary.hasTtls === false',
    by: 'false',
    why: 'no switchover succeeds for hours after the clocks of the standby were ahead',
    subject: 'standby',
  },
  {
    name: 'clock accident: give trusts an old observation of TTLs',
    file: 'src/replica/apply/step-applier.ts',
    replace: 'step.withoutTtls === true && hasTtls(executor.store)',
    by: 'false',
    why: 'a lock that was taken just before give ends early',
    subject: 'standby',
  },
  {
    name: 'clock accident: promotion of a frozen primary reports its log time',
    file: 'src/replication/transitions.ts',
    replace: 'clockMs === undefined ? state : { ...state, currentAt: { logTimeMs, clockMs } }',
    by: 'state',
    why: 'writes of the other cluster before the reported time are lost',
    subject: 'standby',
    // The simulation promotes a frozen primary only if its standby has acknowledged no write.
    seenBy: {
      file: 'src/replica/standby/role-changes.test.ts',
      name: 'a promotion claims no time at which another cluster may have acknowledged writes',
    },
  },
  {
    name: 'clock accident: new shard waits for the time of give',
    file: 'src/replica/time/time-keeper.ts',
    replace: 'if (replication?.target)',
    by: 'if (false)',
    why: 'nobody serves the range for as long as the log time of the source is ahead',
    subject: 'shards',
  },
];
