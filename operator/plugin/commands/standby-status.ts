/** `standby status` shows the roles of both clusters of a pair. */
import { EXIT } from '../../../node/lib/cli/exit-code.ts';
import { CommandFailure } from '../../../node/lib/cli/failure.ts';
import { tableOf } from '../../../node/lib/cli/output.ts';
import { lagText, ROLE_NAMES } from '../../src/resource/status/standby.ts';
import { isUnrequested } from '../../src/resource/status/conditions.ts';
import { conditionOf } from '../cluster.ts';
import { CLUSTER_NAME, type Command } from '../command.ts';
import { asFailure } from '../kubectl.ts';
import { ownSite, PEER_OPTIONS, peerAddress, peerSite, replicationOf, type Site } from '../pair.ts';

interface Row {
  readonly cluster: string;
  readonly id: string | null;
  readonly role: string | null;
  readonly follows: string | null;
  readonly lagMs: number | null;
  readonly problem: string | null;
}

const COLUMNS = ['cluster', 'id', 'role', 'lag', 'follows'].map((field) => ({ field }));

export const STANDBY_STATUS: Command = {
  name: 'standby status',
  operands: [CLUSTER_NAME],
  summary: 'Show the roles and the lag of a primary and its standby',
  notes:
    'NAME is either cluster. The other one is shown too if an option or the spec says where it is. Exits with 1 if there is a problem.',
  examples: ['demo --context east --peer-context west'],
  options: PEER_OPTIONS,
  async run(invocation) {
    const own = await ownSite(invocation);
    const isKnown = peerAddress(invocation.line, own.cluster) !== undefined;
    const peer = isKnown ? await peerSite(invocation, own).catch(asFailure) : undefined;
    const clusters = await Promise.all(
      (peer === undefined || peer instanceof CommandFailure ? [own] : [own, peer]).map(rowOf),
    );
    const problems = clusters.flatMap(({ problem }) => problem ?? []);
    if (peer instanceof CommandFailure) problems.push(peer.message);
    if (clusters.filter(({ role }) => role === 'Primary').length > 1)
      problems.push('both clusters accept writes: stop one of them, and seed it again');
    const rows = clusters.map((row) => ({
      ...row,
      lag: row.lagMs === null ? null : lagText(row.lagMs / 1_000),
    }));
    invocation.output.result({ clusters, problems }, [tableOf(rows, COLUMNS), ...problems].join('\n'));
    return problems.length === 0 ? EXIT.ok : EXIT.no;
  },
};

async function rowOf(site: Site): Promise<Row> {
  const known = { cluster: site.title, id: site.cluster.status.clusterId ?? null };
  const status = await replicationOf(site).catch(asFailure);
  if (status instanceof CommandFailure)
    return { ...known, role: null, follows: null, lagMs: null, problem: status.message };
  const condition = conditionOf(site.cluster, 'StandbyReady');
  const problem =
    status.problem?.detail ??
    (condition?.status === 'False' && !isUnrequested(condition) ? condition.message : undefined);
  return {
    ...known,
    role: ROLE_NAMES[status.role],
    follows: status.following?.primary ?? null,
    lagMs: status.following?.lagMs ?? null,
    problem: problem === undefined ? null : `${site.title}: ${problem}`,
  };
}
