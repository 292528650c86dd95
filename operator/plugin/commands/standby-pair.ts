/** `standby pair` gives each cluster of a pair the read-only secret and the CA of the other. */
import { EXIT } from '../../../node/lib/cli/exit-code.ts';
import { refused } from '../../../node/lib/cli/failure.ts';
import { base64, CLUSTER_SECRET_KEY } from '../../src/desired/cluster-secret.ts';
import { accessSecretName } from '../../src/desired/standby/access.ts';
import type { Live } from '../../src/kube/kube-object.ts';
import { listClusters } from '../cluster.ts';
import { CLUSTER_NAME, type Command } from '../command.ts';
import { asFailure } from '../kubectl.ts';
import { mayRead, ownSite, PEER_OPTIONS, peerSite, type Site } from '../pair.ts';
import { readSecret } from '../secrets.ts';

/** The uid of the copied Secret. It identifies a cluster across rotations, and when it is seeded again. */
const COPY_OF_ANNOTATION = 'paxoskv.dev/copy-of';
/** The namespace and name of the copied cluster. Two clusters with different CAs can share one secret. */
const CLUSTER_ANNOTATION = 'paxoskv.dev/source-cluster';
/** The reader's `spec.standby.source.endpoints` at the time of the copy. */
const ENDPOINTS_ANNOTATION = 'paxoskv.dev/source-endpoints';

interface Copy {
  readonly reader: Site;
  /** Whether the reader's status shows that it follows the copied cluster. */
  readonly isFollowed: boolean;
  readonly name: string;
  readonly annotations: Readonly<Record<string, string>>;
  readonly data: object;
}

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
      throw refused(
        `neither ${own.title} nor ${peer.title} is set up to read the other`,
        'set spec.standby.access in one, and name its endpoints in spec.standby.source of the other',
      );
    const secrets: { cluster: string; name: string }[] = [];
    for (const copy of copies) {
      const { reader, name } = copy;
      if (await isForOtherCluster(copy)) {
        invocation.output.note(
          `The Secret ${name} of ${reader.title} was not changed, because it has the credentials of another cluster. To replace them, delete that Secret and repeat the command.`,
        );
        continue;
      }
      await write(copy);
      secrets.push({ cluster: reader.title, name });
    }
    if (secrets.length === 0) throw refused('no Secret was written');
    invocation.output.result(
      { secrets },
      secrets.map(({ cluster, name }) => `wrote the Secret ${name} for ${cluster}`).join('\n'),
    );
    return EXIT.ok;
  },
};

async function copyFor(reader: Site, { kubectl, cluster, title }: Site): Promise<Copy | undefined> {
  const { secretName: name, endpoints = [] } = reader.cluster.spec.standby?.source ?? {};
  const ofAccess = accessSecretName(cluster);
  // Pairing a further standby must not replace the credentials that the primary has for its first one.
  if (name === undefined || ofAccess === undefined || !mayRead(reader.cluster, cluster)) return undefined;
  await refuseSharedSecret(reader, name, endpoints);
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
  const { metadata } = await kubectl.json<Live>(['get', 'secret', ofAccess]);
  const annotations = {
    [COPY_OF_ANNOTATION]: metadata.uid,
    [CLUSTER_ANNOTATION]: `${cluster.metadata.namespace}/${cluster.metadata.name}`,
    [ENDPOINTS_ANNOTATION]: endpoints.join(),
  };
  const followed = reader.cluster.status.standby?.primary;
  const isFollowed = followed !== undefined && followed === cluster.status.clusterId;
  return { reader, isFollowed, name, annotations, data };
}

/** A copy has the credentials of one source, so only the readers of that source can share it. */
async function refuseSharedSecret(reader: Site, name: string, endpoints: readonly string[]): Promise<void> {
  const other = (await listClusters(reader.kubectl)).find(({ metadata, spec }) => {
    const source = spec.standby?.source;
    if (metadata.uid === reader.cluster.metadata.uid || source?.secretName !== name) return false;
    return !(source.endpoints ?? []).some((endpoint) => endpoints.includes(endpoint));
  });
  if (other !== undefined)
    throw refused(
      `${reader.title} shares the Secret ${name} with ${other.metadata.name}, whose source has other endpoints`,
      'give each cluster its own spec.standby.source.secretName',
    );
}

/**
 * The specs do not always show which cluster is at the reader's endpoints. The one that was paired first
 * therefore stays, until the reader follows another cluster or names none of the earlier endpoints.
 */
async function isForOtherCluster({ reader, isFollowed, name, annotations }: Copy): Promise<boolean> {
  if (isFollowed) return false;
  const before = (await reader.kubectl.find<Live>('secret', name))?.metadata.annotations ?? {};
  const endpoints = reader.cluster.spec.standby?.source?.endpoints ?? [];
  const keepsEndpoint = before[ENDPOINTS_ANNOTATION]?.split(',').some((each) => endpoints.includes(each));
  const differs = (key: string): boolean => before[key] !== undefined && before[key] !== annotations[key];
  return keepsEndpoint === true && (differs(COPY_OF_ANNOTATION) || differs(CLUSTER_ANNOTATION));
}

/** The API server refuses to overwrite a value that somebody else has written. */
async function write({ reader, name, annotations, data }: Copy): Promise<void> {
  const apply = ['apply', '--server-side', '--field-manager=kubectl-paxoskv', '--filename=-'];
  try {
    await reader.kubectl.run(apply, {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name, annotations },
      data,
    });
  } catch (error) {
    if (!/Apply failed with \d+ conflict/.test(asFailure(error).message)) throw error;
    throw refused(
      `the Secret ${name} of ${reader.title} has other values, which this command has not written`,
      'delete that Secret, or name another one in spec.standby.source.secretName',
    );
  }
}
