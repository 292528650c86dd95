/** `standby switchover` exchanges the roles of a primary and its standby. */
import { EXIT } from '../../../node/lib/cli/exit-code.ts';
import { refused } from '../../../node/lib/cli/failure.ts';
import { passwordSources } from '../../src/desired/password-sources.ts';
import { secretsIn } from '../../src/desired/cluster-secret.ts';
import { conditionOf, requireUnpaused } from '../cluster.ts';
import { CLUSTER_NAME, type Command } from '../command.ts';
import { ownSite, PEER_OPTIONS, peerSite, type Site } from '../pair.ts';
import { awaitRequest, requestRole, runningRequest } from '../role-request.ts';
import { readSecret } from '../secrets.ts';
import { WAIT_OPTIONS, waiterOf } from '../waiting.ts';

export const STANDBY_SWITCHOVER: Command = {
  name: 'standby switchover',
  operands: [CLUSTER_NAME],
  summary: 'Make the standby the primary, without losing a write',
  notes: 'NAME is the primary, which becomes the standby. Repeating the command does not switch back.',
  examples: ['demo --context east --peer-context west'],
  options: [
    ...PEER_OPTIONS,
    { name: 'ignore-passwords', help: 'switch even if the standby has other passwords for clients' },
    ...WAIT_OPTIONS,
  ],
  async run(invocation) {
    const { line, output } = invocation;
    const wait = waiterOf(invocation);
    const own = await ownSite(invocation);
    const peer = await peerSite(invocation, own);
    const roles = { primary: peer.title, standby: own.title };
    if (follows(own, peer) && peer.cluster.status.standby?.role === 'Primary') {
      output.result(
        { ...roles, done: true },
        `${peer.title} is already the primary. To switch back, run the command for that cluster`,
      );
      return EXIT.ok;
    }
    const standbyId = peer.cluster.status.clusterId ?? '';
    if (runningRequest(own, 'switchover', standbyId) === undefined) {
      requireReadyPair(own, peer);
      if (!line.has('ignore-passwords')) await requireSamePasswords(own, peer);
    }
    const request = await requestRole(own, 'switchover', standbyId);
    const done = !line.has('no-wait');
    if (done) {
      await awaitRequest(own.kubectl, wait, 'switchover', request);
      const waitForPeer = waiterOf({
        ...invocation,
        kubectl: peer.kubectl,
        name: peer.cluster.metadata.name,
      });
      await waitForPeer(({ status }) =>
        status.standby?.role === 'Primary'
          ? undefined
          : `${peer.title} has taken over: waiting for its operator to report that`,
      );
    }
    output.result(
      { ...roles, done },
      `${peer.title} ${done ? 'has replaced' : 'will replace'} ${own.title} as the primary`,
    );
    return EXIT.ok;
  },
};

function follows(standby: Site, primary: Site): boolean {
  const { clusterId } = primary.cluster.status;
  return clusterId !== undefined && standby.cluster.status.standby?.primary === clusterId;
}

function requireReadyPair(primary: Site, standby: Site): void {
  const hint = primary.kubectl.suggest('paxoskv', 'standby', 'status', primary.cluster.metadata.name);
  requireUnpaused(primary.kubectl, primary.cluster);
  if (!follows(standby, primary))
    throw refused(`${standby.title} is not a standby of ${primary.title}`, hint);
  for (const { cluster, title } of [primary, standby]) {
    if (cluster.spec.standby?.source?.endpoints === undefined)
      throw refused(
        `${title} cannot reach the other cluster directly`,
        'set its spec.standby.source.endpoints',
      );
    const condition = conditionOf(cluster, 'StandbyReady');
    if (condition?.status !== 'True')
      throw refused(`${title} is not ready for a switchover: ${condition?.message}`, hint);
  }
}

/** The operator of the new primary applies its own Secrets, which would lock clients out. */
async function requireSamePasswords(primary: Site, standby: Site): Promise<void> {
  const [now, later] = await Promise.all([passwordsOf(primary), passwordsOf(standby)]);
  const users = new Set(['default', ...now.keys()]);
  const changing = [...users].filter((user) => now.get(user) !== later.get(user));
  if (changing.length > 0)
    throw refused(
      `${standby.title} does not have the same passwords as ${primary.title} for these users: ${changing.join(', ')}`,
      'give both clusters the same users and password Secrets, or add --ignore-passwords',
    );
}

async function passwordsOf({ kubectl, cluster }: Site): Promise<Map<string, string>> {
  const passwords = new Map<string, string>();
  for (const [user, { secretName, key }] of passwordSources(cluster)) {
    const text = (await readSecret(kubectl, secretName)).get(key) ?? '';
    passwords.set(user, secretsIn(text).toSorted().join('\n'));
  }
  return passwords;
}
