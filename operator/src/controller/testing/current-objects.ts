/** A cache that is never stale. */
import type { FakeApiServer } from '../../../testing/fake-api-server.ts';
import type { Kind } from '../../kube/kind.ts';
import type { ObjectName } from '../../kube/kube-object.ts';
import { CachedObjects, type LooseObject } from '../cluster-objects.ts';

export class CurrentObjects extends CachedObjects {
  readonly #server: FakeApiServer;

  constructor(server: FakeApiServer) {
    super(new Map());
    this.#server = server;
  }

  override find(kind: Kind, name: ObjectName): LooseObject | undefined {
    return this.#server.find(kind, name);
  }
}
