/** Asks the operator for a switchover or a forced promotion, and waits for the result. */
import { refused } from '../../node/lib/cli/failure.ts';
import { PROMOTE_ANNOTATION, SWITCHOVER_ANNOTATION } from '../src/resource/annotations.ts';
import type { StandbyStatus } from '../src/resource/status/standby.ts';
import { patchCluster } from './cluster.ts';
import type { Site } from './pair.ts';
import type { Wait } from './waiting.ts';
import type { Kubectl } from './kubectl.ts';

const ANNOTATIONS = { switchover: SWITCHOVER_ANNOTATION, promotion: PROMOTE_ANNOTATION };
type Kind = keyof typeof ANNOTATIONS;

/** Returns the request that is running for this standby, if there is one. */
export function runningRequest(
  { cluster }: Pick<Site, 'cluster'>,
  kind: Kind,
  standbyId: string,
): string | undefined {
  const last = cluster.status.standby?.[kind];
  return last?.phase === 'Running' && last.request.startsWith(standbyId) ? last.request : undefined;
}

/** Returns the value of the annotation. If the same request is running already, nothing is changed. */
export async function requestRole(
  { kubectl, cluster, title }: Site,
  kind: Kind,
  standbyId: string,
): Promise<string> {
  const { name } = cluster.metadata;
  const { standby } = cluster.status;
  if (standby === undefined)
    throw refused(`the operator has not reported a role for ${title}`, kubectl.suggestStatus(name));
  const running = runningRequest({ cluster }, kind, standbyId);
  if (running !== undefined) return running;
  const request = `${standbyId}/${standby.token}`;
  await patchCluster(kubectl, name, { metadata: { annotations: { [ANNOTATIONS[kind]]: request } } });
  return request;
}

/** Throws `CommandFailure` unless the request is completed. */
export async function awaitRequest(
  kubectl: Kubectl,
  wait: Wait,
  kind: Kind,
  request: string,
): Promise<StandbyStatus | undefined> {
  const { status } = await wait(({ metadata, status: { standby } }) => {
    const last = standby?.[kind];
    const hint = kubectl.suggest('paxoskv', 'standby', 'status', metadata.name);
    if (last?.request !== request) {
      if (request.endsWith(`/${standby?.token}`)) return 'waiting for the operator';
      throw refused(
        'the request has no effect, because the role has changed or another request came first',
        hint,
      );
    }
    if (last.phase === 'Failed') throw refused(`the ${kind} failed: ${last.message}`, hint);
    return last.phase === 'Completed' ? undefined : last.message;
  });
  return status.standby;
}
