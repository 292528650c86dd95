/** Labels and annotations that the operator passes on. */
import { optional, record } from '../schema/description.ts';
import { ownAnnotations, ownLabels } from '../schema/names.ts';

export const INHERITED_METADATA = record(
  'Labels and annotations for all objects of the cluster, including pods and volume claims. A change restarts the pods one at a time.',
  {
    labels: optional(ownLabels('Labels of all objects.')),
    annotations: optional(ownAnnotations('Annotations of all objects.')),
  },
);
