/** `standby pair` gives each cluster of a pair the read-only secret and the CA of the other. */
import { EXIT } from '../../../node/lib/cli/exit-code.ts';
import { refused } from '../../../node/lib/cli/failure.ts';
import { base64, CLUSTER_SECRET_KEY } from '../../src/desired/cluster-secret.ts';
import { accessSecretName } from '../../src/desired/standby/access.ts';
import { CLUSTER_NAME, type Command } from '../command.ts';
import { ownSite, PEER_OPTIONS, peerSite, type Site } from '../pair.ts';
import { readSecret } from '../secrets.ts';

export const STANDBY_PAIR: Command = {
  name: 'standby pair',
  operands: [CLUSTER_NAME],
  summary: 'Exchange the read-only secrets and CAs of two clusters',
  notes:
    'For each cluster, writes the Secret that its spec.standby.source.secretName names. Repeat it after a CA or a secret has changed.',
  examples: ['demo --context east --peer-context west'],
  options: PEER_OPTIONS,
  async run(invocation) {
    const own = await ownSite(invocation);
    const peer = await peerSite(invocation, own);
    const copies = [await copyFor(own, peer), await copyFor(peer, own)].filter((copy) => copy !== undefined);
    if (copies.length === 0)
      throw refused('neither cluster has spec.standby.source.secretName, so there is nothing to copy');
    for (const { reader, name, data } of copies) {
      // The API server refuses to overwrite a value that somebody else has written.
      await reader.kubectl.run(
        ['apply', '--server-side', '--field-manager=kubectl-paxoskv', '--filename=-'],
        { apiVersion: 'v1', kind: 'Secret', metadata: { name }, data },
      );
    }
    const secrets = copies.map(({ reader, name }) => ({ cluster: reader.title, name }));
    invocation.output.result(
      { secrets },
      secrets.map(({ cluster, name }) => `wrote the Secret ${name} for ${cluster}`).join('\n'),
    );
    return EXIT.ok;
  },
};

async function copyFor(
  reader: Site,
  { kubectl, cluster, title }: Site,
): Promise<{ reader: Site; name: string; data: object } | undefined> {
  const name = reader.cluster.spec.standby?.source?.secretName;
  if (name === undefined) return undefined;
  const ofAccess = accessSecretName(cluster);
  if (ofAccess === undefined)
    throw refused(`${title} does not let another cluster read it`, 'set its spec.standby.access');
  const ofTls = cluster.status.tls?.secretName;
  if (ofTls === undefined)
    throw refused(`the operator has not set up TLS for ${title} yet`, 'try again in a few seconds');
  const valueOf = async (secret: string, key: string): Promise<string> => {
    const value = (await readSecret(kubectl, secret)).get(key);
    if (value === undefined) throw refused(`the Secret ${secret} of ${title} lacks the key ${key}`);
    return base64(value);
  };
  const data = {
    [CLUSTER_SECRET_KEY]: await valueOf(ofAccess, CLUSTER_SECRET_KEY),
    'ca.crt': await valueOf(ofTls, 'ca.crt'),
  };
  return { reader, name, data };
}
