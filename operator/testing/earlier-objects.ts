/** What the operator of an earlier release has left at an API server: see `record-release.ts`. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { KubeObject } from '../src/kube/kube-object.ts';

export const EARLIER_OBJECTS = path.join(import.meta.dirname, 'earlier-objects.json');

export interface EarlierObjects {
  readonly release: string;
  /** As they were stored. */
  readonly objects: readonly KubeObject[];
  /** What a process of it applies when it comes back. */
  readonly applied: readonly KubeObject[];
}

export function earlierObjects(): EarlierObjects {
  return JSON.parse(readFileSync(EARLIER_OBJECTS, 'utf8')) as EarlierObjects;
}
