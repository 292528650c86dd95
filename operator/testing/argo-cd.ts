/**
 * Computes which objects Argo CD would prune, following gitops-engine (`GetManagedLiveObjs`, `pruneObject`)
 * with the default label-based tracking.
 */
import { OWNED_KINDS } from '../src/controller/cluster-objects.ts';
import { POD, STATEFUL_SET } from '../src/kube/builtin-kinds.ts';
import type { FakeApiServer } from './fake-api-server.ts';

/**
 * Returns the names of the objects that Argo CD attributes to an Application although they are not in git.
 * Pods belong to their StatefulSet.
 */
export function prunedByArgoCd(server: FakeApiServer, application: string): string[] {
  const sets = server.list(STATEFUL_SET).map(({ metadata }) => metadata.name);
  return OWNED_KINDS.filter((kind) => kind !== POD)
    .flatMap((kind) => server.list(kind))
    .filter(({ metadata }) => (metadata.ownerReferences ?? []).length === 0)
    .filter(({ metadata }) => metadata.labels?.['app.kubernetes.io/instance'] === application)
    .filter(({ metadata }) => {
      const options = metadata.annotations?.['argocd.argoproj.io/sync-options'] ?? '';
      return !options.split(',').includes('Prune=false');
    })
    .map(({ metadata }) => metadata.name)
    // Argo CD treats these claims as part of their StatefulSet while it exists.
    .filter((name) => !sets.some((set) => name.startsWith(`data-${set}-`)));
}
