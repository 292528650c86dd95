/**
 * Validates a recovery request such as `paxoskv.dev/recover: demo=demo-0,demo-2`. The request must list every
 * remaining volume, because each may hold writes that the others lack. The status records a rejected request.
 * Otherwise, the operator might execute it much later, when it becomes possible.
 */
import { RECOVER_ANNOTATION } from '../../resource/annotations.ts';
import { type Observed, ordinalOf, podName, type RefusedRecovery } from '../observed.ts';
import { reportsOf } from '../cluster-view.ts';

/** The limit of the field in the status. Seven pods need a few hundred. */
const REQUEST_CHARACTERS_MAX = 1_024;

/** The pods that the order names, or why it is invalid. */
export function parseRequest(request: string, cluster: string): string[] | string {
  if (request.length > REQUEST_CHARACTERS_MAX) {
    return `the annotation ${RECOVER_ANNOTATION} must have at most ${REQUEST_CHARACTERS_MAX} characters`;
  }
  const [name, list, ...rest] = request.split('=');
  const form = `write ${RECOVER_ANNOTATION}: ${cluster}=${cluster}-0, and list all pods whose volumes still exist`;
  if (name?.trim() !== cluster || list === undefined || rest.length > 0) {
    return `the annotation ${RECOVER_ANNOTATION} must repeat the cluster's name: ${form}`;
  }
  const survivors = list.split(',').map((each) => each.trim());
  const unknown = survivors.find((each) => ordinalOf(cluster, each) === undefined);
  if (unknown !== undefined) return `${JSON.stringify(unknown)} is not a pod of ${cluster}: ${form}`;
  return [...new Set(survivors)].toSorted();
}

/** Why the operator refuses these survivors; undefined if they are all that is left. */
export function faultOf(
  survivors: readonly string[],
  observed: Observed,
  clusterId: string,
): string | undefined {
  const holders = holdersOf(observed, clusterId);
  const unknown = survivors.find((name) => !holders.has(name));
  if (unknown !== undefined) return `${unknown} has no volume with a replica of cluster ${clusterId}`;
  const unnamed = (name: string): boolean => !survivors.includes(name);
  const answering = reportsOf(observed, clusterId)
    .map(([name]) => name)
    .find(unnamed);
  if (answering !== undefined) {
    return `${answering} is also running, and may hold writes that the others lack: ${remedy(observed, answering)}`;
  }
  const kept = [...holders].find(unnamed);
  if (kept !== undefined) {
    return `the volume of ${kept} exists, and may hold writes that the others lack: ${remedy(observed, kept)}`;
  }
  const silent = observed.pods.find(
    ({ name, running }) =>
      running && unnamed(name) && !observed.reports.has(name) && volumeOf(observed, name)?.deleting !== true,
  );
  if (silent === undefined) return undefined;
  return `${silent.name} is running but not responding to the operator, and may hold writes that the others lack: ${remedy(observed, silent.name)}`;
}

/** The pods whose volumes hold a replica of this cluster, as far as the operator can tell. */
function holdersOf(observed: Observed, clusterId: string): Set<string> {
  const holders = new Set<string>();
  for (const { ordinal, deleting, ...volume } of observed.volumes) {
    if (deleting) continue;
    const name = podName(observed.name, ordinal);
    const report = observed.reports.get(name);
    const isAnnotated = volume.clusterId === clusterId && volume.replicaId !== undefined;
    // Another replica id means that the volume was empty.
    const isEmpty = report !== undefined && report.id !== volume.replicaId;
    if (report?.cluster === clusterId || (isAnnotated && !isEmpty)) holders.add(name);
  }
  return holders;
}

function remedy(observed: Observed, pod: string): string {
  const claim = volumeOf(observed, pod)?.name;
  return `add this pod to the annotation, even if its data is damaged. If its volume cannot be read at all, delete the ${claim === undefined ? 'volume' : `claim ${claim}`} and the pod`;
}

function volumeOf(observed: Observed, pod: string): Observed['volumes'][number] | undefined {
  return observed.volumes.find(({ ordinal }) => ordinal === ordinalOf(observed.name, pod));
}

/** Keeps one character more than the limit, so that an overlong request differs from its valid prefix. */
function rememberedText(request: string): string {
  return request.slice(0, REQUEST_CHARACTERS_MAX + 1).toWellFormed();
}

/** The refusal of the current annotation, if the operator has refused it before. */
export function refusalOf({ recover, status }: Observed): RefusedRecovery | undefined {
  const refused = status.refusedRecovery;
  return recover !== undefined && refused?.request === rememberedText(recover) ? refused : undefined;
}

export function refusal(request: string, why: string): RefusedRecovery {
  return {
    request: rememberedText(request),
    message: `${why}. To request a recovery again, remove the annotation ${RECOVER_ANNOTATION}, wait until this message disappears, and set it again`,
  };
}
