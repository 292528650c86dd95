/** The user and groups of the pods. */
export interface PodUser {
  readonly runAsUser: number;
  /** Absent: the group that the image has for this user, or 0. */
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
 * OpenShift assigns users and groups to each namespace, and its constraint `restricted-v2` refuses others.
 * The pods name the first ones, so that they are the same under other constraints, such as `anyuid`.
 *
 * Undefined if the namespace has none.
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
