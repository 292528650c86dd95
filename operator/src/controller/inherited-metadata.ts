/**
 * Propagates `spec.inheritedMetadata` to volume claims and Secrets. Server-side apply cannot do this, because
 * the claim template of a StatefulSet is immutable, and because apply does not remove the fields that a
 * Secret was created with.
 */
import type { InheritedMetadata } from '../desired/owned-object.ts';
import type { ObjectMetadata } from '../kube/kube-object.ts';

/** These annotations list the inherited keys, separated by commas. The operator does not touch other keys. */
const LABEL_KEYS = 'paxoskv.dev/inherited-labels';
const ANNOTATION_KEYS = 'paxoskv.dev/inherited-annotations';

/** Null removes an entry. */
type Entries = Readonly<Record<string, string | null>>;

/** A merge patch of the metadata; undefined if it is up to date. */
export function inheritancePatch(
  { labels = {}, annotations = {} }: ObjectMetadata,
  inherited: InheritedMetadata,
): object | undefined {
  const removed = (record: string): Entries =>
    Object.fromEntries(annotations[record]?.split(',').map((key) => [key, null]) ?? []);
  const patch = {
    labels: { ...removed(LABEL_KEYS), ...inherited.labels },
    annotations: {
      ...removed(ANNOTATION_KEYS),
      ...inherited.annotations,
      [LABEL_KEYS]: keysText(inherited.labels),
      [ANNOTATION_KEYS]: keysText(inherited.annotations),
    },
  };
  return changes(patch.labels, labels) || changes(patch.annotations, annotations) ? patch : undefined;
}

function keysText(entries: Entries): string | null {
  return Object.keys(entries).toSorted().join(',') || null;
}

function changes(patch: Entries, present: Entries): boolean {
  return Object.entries(patch).some(([key, value]) => (present[key] ?? null) !== value);
}
