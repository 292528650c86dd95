/**
 * Remembers which changes of pods and claims the API server has refused. The plan then takes another way, such
 * as a restart or a new volume.
 */
import type { ObjectIdentity, RefusedChange } from '../plan/observed.ts';
import { statusMessage } from '../resource/status/message.ts';

/** The operator then tries again, in case a StorageClass or a ResourceQuota allows the change by now. */
const REMEMBERED_MS = 300_000;

export class RefusedChanges {
  readonly #clockMs: () => number;
  #refusals: { readonly change: RefusedChange; readonly atMs: number }[] = [];

  constructor(clockMs: () => number) {
    this.#clockMs = clockMs;
  }

  note(change: RefusedChange): void {
    const message = statusMessage(change.message);
    this.#refusals.push({ change: { ...change, message }, atMs: this.#clockMs() });
  }

  of(objects: readonly ObjectIdentity[]): RefusedChange[] {
    this.#refusals = this.#refusals.filter(({ atMs }) => this.#clockMs() - atMs < REMEMBERED_MS);
    return this.#refusals
      .map(({ change }) => change)
      .filter((change) => objects.some(({ uid }) => uid === change.uid));
  }
}
