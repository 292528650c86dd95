/** What this process remembers about each cluster. A new cluster of the same name starts afresh. */
import { keyOf, type ObjectName } from '../kube/kube-object.ts';
import type { PaxosClusterMetadata } from '../resource/paxos-cluster.ts';

export class ClusterMemory<Value> {
  readonly #clusters = new Map<string, { readonly uid: string; readonly values: Map<string, Value> }>();

  of(cluster: PaxosClusterMetadata): Map<string, Value> {
    const known = this.#clusters.get(keyOf(cluster));
    if (known?.uid === cluster.uid) return known.values;
    const values = new Map<string, Value>();
    this.#clusters.set(keyOf(cluster), { uid: cluster.uid, values });
    return values;
  }

  forget(cluster: ObjectName): void {
    this.#clusters.delete(keyOf(cluster));
  }
}
