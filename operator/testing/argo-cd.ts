/**
 * What Argo CD would delete: as it decides in gitops-engine (`GetManagedLiveObjs`, `pruneObject`), with its
 * default of tracking by a label.
 */
import { OWNED_KINDS } from '../src/controller/cluster-objects.ts';
import { POD, STATEFUL_SET } from '../src/kube/builtin-kinds.ts';
import type { FakeApiServer } from './fake-api-server.ts';

/**
 * The names of what it takes for objects of an Application, which is in git without them. Pods belong to
 * their stateful set.
 */
export function prunedByArgoCd(server: FakeApiServer, application: string): string[] {
  const sets = server.list(STATEFUL_SET).map(({ metadata }) => metadata.name);
  return (
    OWNED_KINDS.filter((kind) => kind !== POD)
      .flatMap((kind) => server.list(kind))
      .filter(({ metadata }) => (metadata.ownerReferences ?? []).length === 0)
      .filter(({ metadata }) => metadata.labels?.['app.kubernetes.io/instance'] === application)
      .filter(({ metadata }) => {
        const options = metadata.annotations?.['argocd.argoproj.io/sync-options'] ?? '';
        return !options.split(',').includes('Prune=false');
      })
      .map(({ metadata }) => metadata.name)
      // It takes these for parts of their stateful set, as long as that is there.
      .filter((name) => !sets.some((set) => name.startsWith(`data-${set}-`)))
  );
}
