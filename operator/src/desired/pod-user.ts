/** The user and groups of the pods. */
export interface PodUser {
  readonly runAsUser: number;
  /** If absent, the pods use the image's group for this user, or 0. */
  readonly runAsGroup?: number | undefined;
  readonly fsGroup: number;
}

/** The user in the image. */
const IMAGE_USER_ID = 65_532;
export const IMAGE_USER: PodUser = {
  runAsUser: IMAGE_USER_ID,
  runAsGroup: IMAGE_USER_ID,
  fsGroup: IMAGE_USER_ID,
};

const USERS = 'openshift.io/sa.scc.uid-range';
const GROUPS = 'openshift.io/sa.scc.supplemental-groups';

/**
 * OpenShift assigns ranges of users and groups to each namespace, and its `restricted-v2` constraint rejects
 * all others. The pods explicitly use the first ids of these ranges, so that they stay the same under other
 * constraints, such as `anyuid`.
 *
 * Returns undefined if the namespace has no ranges.
 */
export function assignedUser(
  annotations: Readonly<Record<string, string>> | undefined = {},
): PodUser | undefined {
  const runAsUser = firstOf(annotations[USERS]);
  const fsGroup = firstOf(annotations[GROUPS] ?? annotations[USERS]);
  return runAsUser === undefined || fsGroup === undefined ? undefined : { runAsUser, fsGroup };
}

/** Ranges look like `1000680000/10000` or `1000680000-1000689999`, separated by commas. */
function firstOf(ranges: string | undefined): number | undefined {
  const [, first] = /^(\d{1,10})[/-]\d/.exec(ranges ?? '') ?? [];
  return first === undefined ? undefined : Number(first);
}
