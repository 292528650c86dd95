/** Requests to the API server, one method for each verb. Nothing is cached here. */
import { POD } from './builtin-kinds.ts';
import { BadAnswer, Conflict, NotFound, NotLeading } from './errors.ts';
import type { Kind } from './kind.ts';
import { collectionPath, groupVersionPath, objectPath } from './api-paths.ts';
import { type KubeObject, type Live, liveObject, nameOf, type ObjectName } from './kube-object.ts';
import { type Labels, labelSelector } from './labels.ts';
import type { ApiRequest, Transport } from './transport.ts';

/** As in client-go. */
const PAGE_OBJECTS = 500;
const SERVER_SIDE_APPLY = 'application/apply-patch+yaml';
const MERGE_PATCH = 'application/merge-patch+json';
const STRATEGIC_MERGE_PATCH = 'application/strategic-merge-patch+json';

export interface KubeApiOptions {
  readonly transport: Transport;
  /** The owner of the fields that this client sets. It must not change between releases. */
  readonly fieldManager: string;
  /**
   * Checked before each write, so that a process that was paused does not write after another one has become
   * active.
   */
  readonly mayWrite?: () => boolean;
  /** Overrides the timeout of the transport, for example to renew a Lease. */
  readonly requestTimeoutMs?: number;
}

/** Selects objects of a kind. By default, those of all namespaces and with any labels. */
export interface Selection {
  readonly namespace?: string | undefined;
  readonly labels?: Labels | undefined;
}

/** Only the API server can select by fields. */
export interface ListSelection extends Selection {
  readonly fields?: Labels;
}

export interface Listed<T extends KubeObject> {
  readonly items: readonly Live<T>[];
  /** Where a watch can continue. */
  readonly resourceVersion: string;
}

/** The precondition of a delete. */
export interface Identity extends ObjectName {
  readonly uid: string;
  readonly resourceVersion?: string;
}

export class KubeApi {
  readonly #transport: Transport;
  readonly #fieldManager: string;
  readonly #mayWrite: () => boolean;
  readonly #timeout: Pick<ApiRequest, 'timeoutMs'>;

  constructor({ transport, fieldManager, mayWrite = () => true, requestTimeoutMs }: KubeApiOptions) {
    this.#transport = transport;
    this.#fieldManager = fieldManager;
    this.#mayWrite = mayWrite;
    this.#timeout = requestTimeoutMs === undefined ? {} : { timeoutMs: requestTimeoutMs };
  }

  /** @throws {NotFound} */
  async get<T extends KubeObject = KubeObject>(kind: Kind, name: ObjectName): Promise<Live<T>> {
    return liveObject<T>(kind, await this.#ask({ method: 'GET', path: objectPath(kind, name) }));
  }

  /** Like `get`, but `undefined` if the object does not exist. */
  async find<T extends KubeObject = KubeObject>(kind: Kind, name: ObjectName): Promise<Live<T> | undefined> {
    try {
      return await this.get<T>(kind, name);
    } catch (error) {
      if (error instanceof NotFound) return undefined;
      throw error;
    }
  }

  /**
   * Reads all pages at one resourceVersion.
   *
   * @throws {Gone} if this took so long that the server has forgotten this version
   */
  async list<T extends KubeObject = KubeObject>(
    kind: Kind,
    selection: ListSelection = {},
    signal?: AbortSignal,
    trim: (object: Live<T>) => Live<T> = (object) => object,
  ): Promise<Listed<T>> {
    const items: Live<T>[] = [];
    let resourceVersion = '';
    for await (const page of this.pages<T>(kind, selection, signal)) {
      for (const item of page.items) items.push(trim(item));
      resourceVersion = page.resourceVersion;
    }
    return { items, resourceVersion };
  }

  /** Like `list`, but yields one page at a time. */
  async *pages<T extends KubeObject = KubeObject>(
    kind: Kind,
    { namespace, labels = {}, fields }: ListSelection = {},
    signal?: AbortSignal,
  ): AsyncGenerator<Listed<T>> {
    const path = collectionPath(kind, namespace);
    const labelQuery = Object.keys(labels).length === 0 ? {} : { labelSelector: labelSelector(labels) };
    let continuation = '';
    for (;;) {
      const query = {
        ...labelQuery,
        ...(fields !== undefined && { fieldSelector: labelSelector(fields) }),
        limit: String(PAGE_OBJECTS),
        ...(continuation === '' ? {} : { continue: continuation }),
      };
      const request: ApiRequest = { method: 'GET', path, query, ...(signal === undefined ? {} : { signal }) };
      const page = listPage(path, await this.#ask(request));
      yield {
        items: page.items.map((item) => liveObject<T>(kind, item)),
        resourceVersion: page.resourceVersion,
      };
      continuation = page.continuation;
      if (continuation === '') return;
    }
  }

  /** Whether the kind exists: a CustomResourceDefinition may be missing. */
  async serves({ apiVersion, plural }: Kind): Promise<boolean> {
    try {
      const answer = await this.#ask({ method: 'GET', path: groupVersionPath(apiVersion) });
      const { resources } = answer as { resources?: readonly { name?: unknown }[] };
      return resources?.some(({ name }) => name === plural) ?? false;
    } catch (error) {
      if (error instanceof NotFound) return false;
      throw error;
    }
  }

  /** @throws {AlreadyExists | Invalid | Forbidden} */
  async create<T extends KubeObject>(kind: Kind, object: T): Promise<Live<T>> {
    const path = collectionPath(kind, object.metadata.namespace);
    const query = { fieldManager: this.#fieldManager };
    return liveObject<T>(kind, await this.#write({ method: 'POST', path, query, body: object }));
  }

  /**
   * Replaces the whole object.
   *
   * @throws {Conflict} if its resourceVersion has changed
   */
  async replace<T extends KubeObject>(kind: Kind, object: Live<T>): Promise<Live<T>> {
    const path = objectPath(kind, object.metadata);
    const query = { fieldManager: this.#fieldManager };
    return liveObject<T>(kind, await this.#write({ method: 'PUT', path, query, body: object }));
  }

  /**
   * Server-side apply: creates the object or sets the given fields, also those of other managers, and removes
   * fields that this client set before and that are no longer given. With `metadata.uid`, it fails with a
   * conflict unless an object with this uid exists.
   *
   * @throws {Invalid | Forbidden | Conflict}
   */
  async apply<T extends KubeObject>(kind: Kind, object: T): Promise<Live<T>> {
    return await this.#apply(kind, objectPath(kind, object.metadata), object);
  }

  /** Server-side apply of the status. */
  async applyStatus<T extends KubeObject>(kind: Kind, object: T): Promise<Live<T>> {
    return await this.#apply(kind, objectPath(kind, object.metadata, 'status'), object);
  }

  async #apply<T extends KubeObject>(kind: Kind, path: string, object: T): Promise<Live<T>> {
    const query = { fieldManager: this.#fieldManager, force: 'true' };
    const request: ApiRequest = {
      method: 'PATCH',
      path,
      query,
      body: object,
      contentType: SERVER_SIDE_APPLY,
    };
    return liveObject<T>(kind, await this.#change(request, object.metadata.uid));
  }

  /**
   * JSON merge patch, which can remove fields of other managers (`null`). `metadata.resourceVersion` and
   * `metadata.uid` in the patch are preconditions.
   *
   * @throws {NotFound} unless the patch has a uid: then it is a conflict
   * @throws {Conflict}
   */
  async patch<T extends KubeObject = KubeObject>(
    kind: Kind,
    name: ObjectName,
    patch: Readonly<Record<string, unknown>>,
  ): Promise<Live<T>> {
    const path = objectPath(kind, name);
    const query = { fieldManager: this.#fieldManager };
    const { uid } = (patch['metadata'] ?? {}) as { readonly uid?: unknown };
    const request: ApiRequest = { method: 'PATCH', path, query, body: patch, contentType: MERGE_PATCH };
    return liveObject<T>(kind, await this.#change(request, uid));
  }

  /**
   * Changes the resources of a container while it runs. The kubelet applies them later, or reports why it
   * cannot.
   *
   * @throws {Invalid | Forbidden}
   * @throws {NotFound} also if Kubernetes is older than 1.33
   */
  async resize(pod: ObjectName, container: string, resources: object): Promise<void> {
    await this.#write({
      method: 'PATCH',
      path: objectPath(POD, pod, 'resize'),
      query: { fieldManager: this.#fieldManager },
      body: { spec: { containers: [{ name: container, resources }] } },
      contentType: STRATEGIC_MERGE_PATCH,
    });
  }

  /** With a uid as a precondition, a missing object is a conflict, too. */
  async #change(request: ApiRequest, uid: unknown): Promise<unknown> {
    try {
      return await this.#write(request);
    } catch (error) {
      if (!(error instanceof NotFound) || uid === undefined) throw error;
      const { status, reason, retryAfterMs, message } = error;
      throw new Conflict({
        asked: 'the object no longer exists',
        status,
        reason,
        message,
        retryAfterMs,
      });
    }
  }

  /**
   * Deletes the object with this uid and, if given, this resourceVersion. With `Orphan`, the objects that it
   * owns stay. With `Foreground`, it exists until they are gone.
   *
   * @throws {Conflict} if it has changed
   * @throws {NotFound}
   */
  async delete(
    kind: Kind,
    { uid, resourceVersion, ...name }: Identity,
    propagationPolicy: 'Background' | 'Foreground' | 'Orphan' = 'Background',
  ): Promise<void> {
    const path = objectPath(kind, nameOf(name));
    const preconditions = resourceVersion === undefined ? { uid } : { uid, resourceVersion };
    const body = { kind: 'DeleteOptions', apiVersion: 'v1', preconditions, propagationPolicy };
    await this.#write({ method: 'DELETE', path, body });
  }

  /**
   * Deletes the pod with this uid without waiting for its kubelet. Its processes may keep running.
   *
   * @throws {Conflict | NotFound}
   */
  async forceDelete({ uid, ...name }: Identity): Promise<void> {
    const body = { kind: 'DeleteOptions', apiVersion: 'v1', preconditions: { uid }, gracePeriodSeconds: 0 };
    await this.#write({ method: 'DELETE', path: objectPath(POD, nameOf(name)), body });
  }

  /**
   * Deletes the pod with this uid if its PodDisruptionBudget allows this now.
   *
   * @throws {Unavailable} if it does not, or if several budgets select the pod, which Kubernetes does not
   *   support
   * @throws {Conflict} if the pod has another uid by now
   * @throws {NotFound}
   */
  async evict({ uid, ...name }: Identity): Promise<void> {
    const metadata = nameOf(name);
    const path = objectPath(POD, metadata, 'eviction');
    const body = {
      apiVersion: 'policy/v1',
      kind: 'Eviction',
      metadata,
      deleteOptions: { preconditions: { uid } },
    };
    await this.#write({ method: 'POST', path, body });
  }

  /** Opens a watch. Each line is an event or a bookmark. */
  async watch(
    kind: Kind,
    { namespace, labels = {} }: Selection,
    { resourceVersion, timeoutSeconds, signal }: WatchFrom,
  ): Promise<AsyncIterable<string>> {
    return await this.#transport.watch({
      method: 'GET',
      path: collectionPath(kind, namespace),
      query: {
        ...(Object.keys(labels).length === 0 ? {} : { labelSelector: labelSelector(labels) }),
        watch: 'true',
        allowWatchBookmarks: 'true',
        resourceVersion,
        timeoutSeconds: String(timeoutSeconds),
      },
      signal,
    });
  }

  async #write(request: ApiRequest): Promise<unknown> {
    if (!this.#mayWrite())
      throw new NotLeading(`${request.method} ${request.path}: another operator process is active`);
    return await this.#ask(request);
  }

  async #ask(request: ApiRequest): Promise<unknown> {
    return await this.#transport.request({ ...this.#timeout, ...request });
  }
}

export interface WatchFrom {
  readonly resourceVersion: string;
  /** After this time the server ends the watch. */
  readonly timeoutSeconds: number;
  readonly signal: AbortSignal;
}

interface Page {
  readonly items: readonly unknown[];
  readonly resourceVersion: string;
  /** Empty on the last page. */
  readonly continuation: string;
}

function listPage(path: string, answer: unknown): Page {
  const { metadata, items } = (answer ?? {}) as {
    metadata?: { resourceVersion?: unknown; continue?: unknown };
    items?: unknown;
  };
  const resourceVersion = metadata?.resourceVersion;
  // Some servers send null for an empty list.
  const found = items ?? [];
  if (typeof resourceVersion !== 'string' || !Array.isArray(found)) {
    throw new BadAnswer(`GET ${path}: a list without items or metadata.resourceVersion`);
  }
  const continuation = metadata?.continue;
  return {
    items: found,
    resourceVersion,
    continuation: typeof continuation === 'string' ? continuation : '',
  };
}
