/** The immutable fields that an operator might try to change. */
import { canonicalJson, isRecord } from '../src/kube/canonical-json.ts';
import type { Kind } from '../src/kube/kind.ts';
import type { Json } from './managed-fields.ts';

const CHANGEABLE_OF_STATEFUL_SETS = [
  'replicas',
  'ordinals',
  'template',
  'updateStrategy',
  'revisionHistoryLimit',
  'persistentVolumeClaimRetentionPolicy',
  'minReadySeconds',
];

/** Returns the error message of a real server, or undefined if all changes are allowed. */
export function immutabilityFault({ kind }: Kind, before: Json, after: Json): string | undefined {
  if (kind === 'Secret' && typeOf(before) !== typeOf(after))
    return `type: Invalid value: ${JSON.stringify(typeOf(after))}: field is immutable`;
  if (kind === 'Secret' || kind === 'ConfigMap') {
    const isFixed = before['immutable'] === true;
    return isFixed && !isSame(before['data'] ?? {}, after['data'] ?? {})
      ? 'data: Forbidden: field is immutable when `immutable` is set'
      : undefined;
  }
  if (kind === 'StatefulSet' && !isSame(fixedPart(before), fixedPart(after)))
    return `spec: Forbidden: updates to statefulset spec for fields other than ${CHANGEABLE_OF_STATEFUL_SETS.join(', ')} are forbidden`;
  return undefined;
}

function typeOf(secret: Json): unknown {
  return secret['type'] ?? 'Opaque';
}

function fixedPart({ spec }: Json): Json {
  const fields = Object.entries(isRecord(spec) ? spec : {});
  return Object.fromEntries(fields.filter(([name]) => !CHANGEABLE_OF_STATEFUL_SETS.includes(name)));
}

function isSame(a: unknown, b: unknown): boolean {
  return canonicalJson(a) === canonicalJson(b);
}
