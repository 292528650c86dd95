/** Reads the Secrets of a cluster. Their values are never written to a file or passed on a command line. */
import type { SecureContextOptions } from 'node:tls';
import { trustAnchors } from '../../node/lib/trust-anchors.ts';
import { refused } from '../../node/lib/cli/failure.ts';
import { decodeText } from '../../node/lib/config-files/decode-text.ts';
import { firstSecret } from '../src/desired/cluster-secret.ts';
import { trustedSecretName } from '../src/desired/tls-settings.ts';
import type { PaxosCluster } from '../src/resource/paxos-cluster.ts';
import type { Kubectl } from './kubectl.ts';

export async function readSecret(kubectl: Kubectl, name: string): Promise<Map<string, string>> {
  const { data = {} } = await kubectl.json<{ data?: Record<string, string> }>(['get', 'secret', name]);
  return new Map(Object.entries(data).map(([key, value]) => [key, decodeText(Buffer.from(value, 'base64'))]));
}

/** Returns the password with one character per byte. During a rotation, returns the first of the two. */
export async function readPassword(kubectl: Kubectl, name: string, key: string): Promise<string> {
  const password = firstSecret((await readSecret(kubectl, name)).get(key) ?? '');
  if (password === undefined) throw refused(`the Secret ${name} has no value for the key ${key}`);
  return password;
}

/** Undefined unless all pods accept TLS. */
export async function readTls(
  kubectl: Kubectl,
  cluster: PaxosCluster,
): Promise<SecureContextOptions | undefined> {
  const name = trustedSecretName(cluster);
  if (name === undefined) return undefined;
  const authority = (await readSecret(kubectl, name)).get('ca.crt');
  return { ca: authority && trustAnchors(authority) };
}
