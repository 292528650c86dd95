/**
 * Server-side apply that skips requests without an effect, so that an idle operator writes nothing.
 *
 * The desired object cannot be compared with the live one, since the API server adds defaults and rewrites
 * quantities. Instead, the applier remembers what the server returned for the last apply. While the desired
 * object and the live one stay the same, except for its status, it sends nothing. After a restart, the first
 * apply of each object changes nothing, and the server does not write it.
 */
import { createHash } from 'node:crypto';
import type { Kind } from './kind.ts';
import type { KubeApi } from './kube-api.ts';
import { keyOf, type KubeObject, type Live, nameOf, type ObjectMetadata } from './kube-object.ts';
import { canonicalJson } from './canonical-json.ts';

interface Remembered {
  readonly wanted: string;
  readonly answered: string;
}

export class ServerSideApplier {
  readonly #api: KubeApi;
  readonly #remembered = new Map<string, Remembered>();

  constructor(api: KubeApi) {
    this.#api = api;
  }

  /**
   * Applies the object. `live` is the cached object, if there is one. Returns the resulting object, and
   * whether a request was sent.
   *
   * `exactly`: only to `live`, and to its resourceVersion.
   *
   * @throws {Invalid | Forbidden | Conflict}
   */
  async apply<T extends KubeObject>(
    kind: Kind,
    object: T,
    live: Live<T> | undefined,
    { exactly = false }: { readonly exactly?: boolean } = {},
  ): Promise<{ readonly object: Live<T>; readonly asked: boolean }> {
    const key = `${kind.apiVersion}/${kind.kind}/${keyOf(object.metadata)}`;
    const wanted = digest(object);
    const known = this.#remembered.get(key);
    if (live !== undefined && known?.wanted === wanted && known.answered === digest(withoutStatus(live))) {
      return { object: live, asked: false };
    }
    // Without the uid, the API server would create the object again if it has just been deleted.
    const version = exactly &&
      live && { uid: live.metadata.uid, resourceVersion: live.metadata.resourceVersion };
    const answer = await this.#api.apply(kind, { ...object, metadata: { ...object.metadata, ...version } });
    this.#remembered.set(key, { wanted, answered: digest(withoutStatus(answer)) });
    return { object: answer, asked: true };
  }

  /** Whether `live` results from applying this object. False if this process has not applied it. */
  isInForce<T extends KubeObject>(kind: Kind, object: T, live: Live<T>): boolean {
    const known = this.#remembered.get(`${kind.apiVersion}/${kind.kind}/${keyOf(object.metadata)}`);
    return known?.wanted === digest(object) && known.answered === digest(withoutStatus(live));
  }

  /** To be called when the object is deleted. */
  forget(kind: Kind, name: { readonly name: string; readonly namespace?: string }): void {
    this.#remembered.delete(`${kind.apiVersion}/${kind.kind}/${keyOf(name)}`);
  }

  /**
   * Writes the status if it differs. A status has no defaults and no other writers, so it can be compared.
   *
   * @throws {Conflict} if the object is gone or has another resourceVersion by now
   */
  async applyStatus(
    kind: Kind,
    live: Live<KubeObject & { readonly status?: unknown }>,
    status: object,
  ): Promise<boolean> {
    if (live.status !== undefined && canonicalJson(live.status) === canonicalJson(status)) return false;
    const { uid, resourceVersion } = live.metadata;
    // With the uid, so that a new object of this name does not get the status of the deleted one.
    const metadata: ObjectMetadata = { ...nameOf(live.metadata), uid, resourceVersion };
    const object = { apiVersion: kind.apiVersion, kind: kind.kind, metadata, status };
    await this.#api.applyStatus(kind, object);
    return true;
  }
}

/** The object without its status and versions. */
function withoutStatus(object: Live): unknown {
  const { status: _, metadata, ...rest } = object as Live & { readonly status?: unknown };
  const { resourceVersion: __, generation: ___, ...kept } = metadata;
  return { ...rest, metadata: kept };
}

/** Digests keep memory usage low when there are thousands of objects. */
function digest(value: unknown): string {
  return createHash('sha256').update(canonicalJson(value)).digest('base64');
}
