/**
 * Explains at startup what `--max-cluster-version` does, so that it is neither forgotten nor wrongly trusted.
 */
import { VERSION } from '../../paxos/cluster-version.ts';

export function heldVersionText(
  versionMax: number | undefined,
  agreed: number | undefined,
): string | undefined {
  if (versionMax === undefined || versionMax >= VERSION) return undefined;
  if (agreed !== undefined && agreed > versionMax)
    return `--max-cluster-version is ${versionMax}, but the cluster already uses version ${agreed}. The version never decreases, so do not roll back to a release that lacks it`;
  return `--max-cluster-version keeps the cluster version from rising above ${versionMax}. To enable the features of version ${VERSION}, remove it from all replicas, after which the upgrade finishes by itself`;
}
