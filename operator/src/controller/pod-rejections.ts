/** Finds out why Kubernetes cannot create the pods of a StatefulSet or DaemonSet. Only its events say so. */
import { EVENT } from '../kube/builtin-kinds.ts';
import type { KubeApi } from '../kube/kube-api.ts';
import type { KubeObject, Live } from '../kube/kube-object.ts';
import { statusMessage } from '../resource/status/message.ts';
import { type ReadTools, RecentReads } from './recent-reads.ts';

const AGE_MS = { min: 10_000, max: 10_000 };

interface Event extends KubeObject {
  readonly note?: string;
  readonly eventTime?: string | null;
  readonly deprecatedLastTimestamp?: string | null;
  readonly series?: { readonly lastObservedTime?: string };
}

interface Rejection {
  readonly message: string;
  readonly atMs: number;
}

export class PodRejections {
  readonly #api: KubeApi;
  readonly #reads: RecentReads<readonly Rejection[]>;

  constructor(api: KubeApi, tools: ReadTools) {
    this.#api = api;
    this.#reads = new RecentReads(tools, 'the events', async (workload) => await this.#read(workload));
  }

  /** The cause of a rejection is taken to be gone if one of `pods` was created afterwards. */
  async latest(workload: Live, pods: readonly KubeObject[]): Promise<string | undefined> {
    const rejections = (await this.#reads.get(workload, AGE_MS)) ?? [];
    const [last] = rejections.toSorted((one, other) => other.atMs - one.atMs);
    const isOver = pods.some(
      ({ metadata }) => Date.parse(metadata.creationTimestamp ?? '') > (last?.atMs ?? 0),
    );
    return isOver ? undefined : last?.message;
  }

  async #read({ metadata: { namespace, uid } }: Live): Promise<Rejection[]> {
    const fields = { 'regarding.uid': uid, reason: 'FailedCreate' };
    const { items } = await this.#api.list<Event>(EVENT, { namespace, fields });
    return items.map(({ note = '', series, eventTime, deprecatedLastTimestamp }) => ({
      message: statusMessage(note),
      atMs: Date.parse(series?.lastObservedTime ?? deprecatedLastTimestamp ?? eventTime ?? ''),
    }));
  }
}
