/** The objects that an earlier release of the operator left in an API server. See `record-release.ts`. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { KubeObject } from '../src/kube/kube-object.ts';

export const EARLIER_OBJECTS = path.join(import.meta.dirname, 'earlier-objects.json');

export interface EarlierObjects {
  readonly release: string;
  /** The objects as they were stored. */
  readonly objects: readonly KubeObject[];
  /** The objects that the earlier release applies after a rollback. */
  readonly applied: readonly KubeObject[];
}

export function earlierObjects(): EarlierObjects {
  return JSON.parse(readFileSync(EARLIER_OBJECTS, 'utf8')) as EarlierObjects;
}
