/** Replaces an image that is too old for the data with the one that has worked. */
import { versionOfRelease } from '../../../node/lib/upgrade/releases.ts';
import type { PaxosCluster } from './paxos-cluster.ts';

export type WithWorkingImage<Cluster> = Cluster & {
  /** `spec.image` as the user has set it, if it was replaced. */
  readonly tooOldImage?: string;
};

/** The tag of a release shows this before any pod restarts. Other images are refused when a pod has exited. */
export function withWorkingImage<Cluster extends PaxosCluster>(cluster: Cluster): WithWorkingImage<Cluster> {
  const { spec, status } = cluster;
  const { workingImage, refusedImage, clusterVersion = 0 } = status;
  if (workingImage === undefined || workingImage === spec.image) return cluster;
  // If the working image seems too old as well, its owner numbers the tags differently.
  const hasOldTag = versionOfTag(spec.image) < clusterVersion && versionOfTag(workingImage) >= clusterVersion;
  const isTooOld = spec.image === refusedImage || hasOldTag;
  return isTooOld ? { ...cluster, spec: { ...spec, image: workingImage }, tooOldImage: spec.image } : cluster;
}

/** Returns infinity unless the tag names a known release. */
export function versionOfTag(image: string): number {
  const [, release = ''] = /:v?(\d+\.\d+\.\d+)(?:@|$)/.exec(image) ?? [];
  return versionOfRelease(release) ?? Infinity;
}
