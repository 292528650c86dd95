/** Records the RBAC permissions that the requests sent through a transport require. */
import * as builtin from '../src/kube/builtin-kinds.ts';
import type { Kind } from '../src/kube/kind.ts';
import type { KubeObject } from '../src/kube/kube-object.ts';
import type { ApiRequest, Transport } from '../src/kube/transport.ts';
import type { Permission, Verb } from '../src/controller/permissions.ts';
import type { FakeApiServer } from './fake-api-server.ts';
import { targetOf } from './requests.ts';

const APPLY = 'application/apply-patch+yaml';

export class AskedPermissions {
  /** In the format of `permissionNames`. */
  readonly names = new Set<string>();
  readonly #server: FakeApiServer;
  readonly #kinds: readonly Kind[];

  constructor(server: FakeApiServer, kinds: readonly Kind[]) {
    this.#server = server;
    this.#kinds = [...Object.values(builtin), ...kinds];
  }

  transport(): Transport {
    const transport = this.#server.transport();
    return {
      request: async (request) => {
        this.#note(request);
        return await transport.request(request);
      },
      watch: async (request) => {
        this.#note(request);
        return await transport.watch(request);
      },
    };
  }

  #note(request: ApiRequest): void {
    const { method, path, query = {}, contentType = 'application/json', body } = request;
    // API discovery is open to every authenticated user.
    if (method === 'GET' && /^\/(?:api|apis\/[^/]+)\/[^/]+$/.test(path)) return;
    const { kind, name, subresource } = targetOf(this.#kinds, {
      method,
      path,
      query,
      contentType,
      body,
    });
    const live = name === undefined ? undefined : this.#server.find(kind, name);
    const isNew = name !== undefined && live === undefined;
    const isGivenAway =
      live !== undefined &&
      subresource === undefined &&
      contentType === APPLY &&
      ownersOf(live) !== ownersOf(body as KubeObject);
    const verbs: Record<ApiRequest['method'], readonly Verb[]> = {
      GET: [name !== undefined ? 'get' : query['watch'] === 'true' ? 'watch' : 'list'],
      POST: ['create'],
      PUT: ['update'],
      PATCH:
        contentType === APPLY && isNew ? ['create', 'patch'] : isGivenAway ? ['patch', 'delete'] : ['patch'],
      DELETE: ['delete'],
    };
    const asked: Permission = {
      kind,
      verbs: verbs[method],
      ...(subresource !== undefined && { subresource }),
    };
    for (const permission of permissionNames([asked])) this.names.add(permission);
  }
}

/** Serializes the owners for the comparison that the `OwnerReferencesPermissionEnforcement` plugin makes. */
function ownersOf({ metadata }: KubeObject): string {
  return (metadata.ownerReferences ?? []).map(({ uid }) => uid).join(' ');
}

/** Returns one name per verb, such as `apps/v1 statefulsets patch`. */
export function permissionNames(permissions: readonly Permission[]): string[] {
  return permissions.flatMap(({ kind, subresource, verbs }) => {
    const resource = subresource === undefined ? kind.plural : `${kind.plural}/${subresource}`;
    return verbs.map((verb) => `${kind.apiVersion} ${resource} ${verb}`);
  });
}
