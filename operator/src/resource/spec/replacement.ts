/** When the operator replaces members without being asked. */
import { boolean, integer, optional, record } from '../schema/description.ts';

export const REPLACE_AFTER_SECONDS = 600;
/** Kubernetes takes 50 s to notice a dead node. Until then, it would schedule the successor there. */
export const NODE_DETECTION_SECONDS = 60;
const WEEK_SECONDS = 604_800;

export const REPLACEMENT = record('When the operator replaces a member with a new one on a new volume.', {
  // The API server would apply a default to existing clusters, too.
  automatic: optional(
    boolean(
      'Whether the operator replaces members that stay unreachable, and moves members off a node that ' +
        'holds a quorum. The default is true for a new cluster, as status.replacesByDefault shows.',
    ),
  ),
  afterSeconds: optional(
    integer(
      `How long a member must be unreachable, or a node must hold a quorum, before the operator acts. The default is ${REPLACE_AFTER_SECONDS}.`,
      { min: NODE_DETECTION_SECONDS, max: WEEK_SECONDS },
    ),
  ),
});
