/** The gateway sessions, the standby and the shards that each release stored continue to work. */
import assert from 'node:assert/strict';
import { before, test } from 'node:test';
import { REPLICA_PROGRAM } from '../../node/local/supervisor.ts';
import { reserve } from '../../node/lib/net/free-port.ts';
import { THOROUGH } from '../../node/lib/testing/thorough.ts';
import { PROGRAM } from '../testing/paxosctl.ts';
import { poll } from '../testing/poll.ts';
import { GATEWAY_PROGRAM } from '../testing/real-gateway.ts';
import { releasesSupporting } from '../testing/releases.ts';
import { isKept } from './testing/answers.ts';
import { recorded } from './testing/recorded.ts';
import { RecordedSites } from './testing/recorded-sites.ts';
import { useSessions } from './testing/stored-sessions.ts';
import { withoutMended } from './testing/mended.ts';
import { useShards } from './testing/stored-shards.ts';
import { useStandby } from './testing/stored-standby.ts';

/** Each release takes a long time, so only the release check opens the data of the older ones. */
const RELEASES = releasesSupporting(5).slice(THOROUGH ? 0 : -1);
const PROGRAMS = { replica: REPLICA_PROGRAM, paxosctl: PROGRAM, gateway: GATEWAY_PROGRAM };
/** Another test file that happens to have reserved the same ports keeps them until it exits. */
const RESERVED_MS_MAX = 600_000;

before(async () => {
  const portBases = RELEASES.flatMap(({ name }) => recorded(name, 'shards/port-bases.json') as number[]);
  for (const portBase of new Set(portBases))
    await poll(`no other test uses the port base ${portBase}`, () => reserve(portBase), RESERVED_MS_MAX);
});

for (const { name: release } of RELEASES) {
  for (const [feature, use] of Object.entries({
    sessions: useSessions,
    standby: useStandby,
    shards: useShards,
  })) {
    test(`this release continues with the ${feature} that ${release} stored`, async (t) => {
      const sites = new RecordedSites(t, release, feature, PROGRAMS);
      await use(t, sites);
      for (const [request, was] of Object.entries(sites.read('answers.json') as object)) {
        const is = sites.answers[request];
        assert.ok(
          isKept(withoutMended(release, request, was), is),
          `${request}: ${JSON.stringify(was)} -> ${JSON.stringify(is)}`,
        );
      }
    });
  }
}
