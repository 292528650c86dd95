/** Renders charts to objects with Helm, if it is installed. */
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { loadAll } from 'js-yaml';

const ROOT = path.join(import.meta.dirname, '../..');
const HELM_TIMEOUT_MS = 60_000;

export interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly [field: string]: unknown;
}

export interface HelmAnswer {
  readonly accepted: boolean;
  readonly stdout: string;
  readonly stderr: string;
}

export function helm(args: readonly string[], input = ''): HelmAnswer {
  const { status, stdout, stderr } = spawnSync('helm', args, {
    cwd: ROOT,
    input,
    encoding: 'utf8',
    timeout: HELM_TIMEOUT_MS,
    // Large enough for a whole rendered chart.
    maxBuffer: 64 * 1024 * 1024,
  });
  return { accepted: status === 0, stdout: stdout ?? '', stderr: stderr ?? '' };
}

/** The reason why Helm is unavailable, or undefined if it is available. */
export function helmMissing(): string | undefined {
  return helm(['version']).accepted ? undefined : 'no helm';
}

/** What `helm install` would send, tests included. */
export function rendered(chart: string, values: object = {}): Manifest[] {
  const args = ['template', 'here', `charts/${chart}`, '--namespace', 'there', '--values', '-'];
  const answer = helm(args, JSON.stringify(values));
  if (!answer.accepted) throw new Error(answer.stderr);
  return objectsIn(answer.stdout);
}

/** The objects of a file with several documents. */
export function objectsIn(text: string): Manifest[] {
  return (loadAll(text) as (Manifest | null | undefined)[]).filter(
    (object) => object !== null && object !== undefined,
  );
}
