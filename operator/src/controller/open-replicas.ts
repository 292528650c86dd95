/**
 * Since release 0.7.0, a replica without a password starts only if it is told that this is intended. Earlier
 * releases ignore the variable that says so, but adding it to their template would restart their pods. A tag
 * or a digest does not tell the release, so the variable is left out for an image that already runs without it.
 */
import { NO_AUTHENTICATION } from '../desired/pod-template.ts';
import { EXIT_USAGE } from '../plan/exit-codes.ts';
import type { ObservedPod } from '../plan/observed.ts';
import { podSpecs, type Workload } from './pod-specs.ts';
import { CONTAINER } from './read-objects.ts';

export function isOpenByDefault(image: string, workload: Workload, pods: readonly ObservedPod[]): boolean {
  // The image was upgraded under an earlier operator, or its tag has moved to a later release.
  if (pods.some((pod) => pod.image === image && !pod.ready && pod.exitCode === EXIT_USAGE)) return false;
  // The template comes first. Pods decide only when an update is rolled back, so that they need no restart.
  const replica = podSpecs(workload)
    .flatMap(({ containers = [] }) => containers)
    .find((container) => container.name === CONTAINER && container.image === image);
  if (replica === undefined) return false;
  const { args = [], env = [] } = replica;
  return (
    !args.some((option) => option.startsWith('--password-file=')) &&
    !env.some(({ name }) => name === NO_AUTHENTICATION.name)
  );
}
