/**
 * Uses kubectl to reach the real API server that `E2E_KUBECONFIG` names, to install the PaxosCluster CRD and
 * to create a temporary namespace.
 */
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { isDeepStrictEqual } from 'node:util';
import { load } from 'js-yaml';
import { poll } from './poll.ts';

const ROOT = path.join(import.meta.dirname, '..', '..');
const KUBECTL_TIMEOUT_MS = 60_000;

export interface Answer {
  readonly accepted: boolean;
  readonly stdout: string;
  readonly stderr: string;
}

export const NO_CLUSTER = 'E2E_KUBECONFIG does not name a disposable cluster (see test/e2e/README.md)';

/**
 * Directs this process and its children to the cluster in `E2E_KUBECONFIG`, and returns that file. Tests
 * never use an exported `KUBECONFIG`, because it may name a cluster in production, and they replace the CRD.
 */
export function useTestCluster(): string | undefined {
  const file = process.env['E2E_KUBECONFIG'];
  if (!file) return undefined;
  process.env['KUBECONFIG'] = path.resolve(file);
  // For Helm, these variables take precedence over the kubeconfig.
  for (const name of Object.keys(process.env)) if (name.startsWith('HELM_KUBE')) delete process.env[name];
  return process.env['KUBECONFIG'];
}

/** The reason why no API server is available, or undefined if one is. */
export async function apiServerMissing(): Promise<string | undefined> {
  if (useTestCluster() === undefined) return NO_CLUSTER;
  const version = await kubectl(['version', '--request-timeout=10s']);
  return version.accepted ? undefined : `kubectl: ${version.stderr.trim()}`;
}

export async function kubectl(args: readonly string[], object?: unknown): Promise<Answer> {
  if (useTestCluster() === undefined) throw new Error(NO_CLUSTER);
  const child = spawn('kubectl', args, { timeout: KUBECTL_TIMEOUT_MS });
  const ended = new Promise<Pick<Answer, 'accepted'> & { error?: Error }>((resolve) => {
    child.once('error', (error) => resolve({ accepted: false, error }));
    child.once('close', (code) => resolve({ accepted: code === 0 }));
  });
  child.stdin.on('error', () => undefined).end(object === undefined ? '' : JSON.stringify(object));
  const [stdout, stderr, { accepted, error }] = await Promise.all([
    readText(child.stdout),
    readText(child.stderr),
    ended,
  ]);
  if (child.killed) return { accepted: false, stdout, stderr: `timed out after ${KUBECTL_TIMEOUT_MS} ms` };
  return { accepted, stdout, stderr: error?.message ?? stderr };
}

export async function mustKubectl(args: readonly string[], object?: unknown): Promise<string> {
  const answer = await kubectl(args, object);
  if (!answer.accepted) throw new Error(`kubectl ${args.join(' ')}: ${answer.stderr}`);
  return answer.stdout;
}

const WITHOUT_EFFECT = ['--dry-run=server', '--validate=strict', '-o', 'json', '-f', '-'];

/** A dry run: it has no effect, but passes through all of the API server's checks. */
export function tryToCreate(object: unknown): Promise<Answer> {
  return kubectl(['create', ...WITHOUT_EFFECT], object);
}

/** A dry run of the way in which the operator applies its objects. */
export function tryToApply(object: unknown): Promise<Answer> {
  return kubectl(['apply', '--server-side', ...WITHOUT_EFFECT], object);
}

interface Definition {
  readonly metadata: { readonly name: string };
  readonly spec: { readonly versions: unknown };
  readonly status?: {
    readonly conditions: readonly { readonly type: string; readonly status: string }[] | null;
  };
}

async function findDefinition(name: string): Promise<Definition | undefined> {
  const text = await mustKubectl(['get', 'crd', name, '--ignore-not-found', '--output=json']);
  return text === '' ? undefined : (JSON.parse(text) as Definition);
}

/** Installs this repository's PaxosCluster CRD, and waits until it is established. */
export async function applyDefinition(): Promise<void> {
  const file = path.join(ROOT, 'manifests', 'crd.yaml');
  const { metadata, spec } = load(readFileSync(file, 'utf8')) as Definition;
  // Even an apply without effect compiles all CEL rules, which can time out on a busy machine.
  if (!isDeepStrictEqual((await findDefinition(metadata.name))?.spec.versions, spec.versions))
    await mustKubectl(['apply', '--server-side', '--force-conflicts', '-f', file]);
  await untilEstablished(metadata.name);
}

/** `kubectl wait` is not usable, because it fails on a CRD that has no conditions yet. */
export async function untilEstablished(...names: readonly string[]): Promise<void> {
  for (const name of names) {
    await poll(`${name} is established`, async () => {
      const conditions = (await findDefinition(name))?.status?.conditions ?? [];
      return conditions.some(({ type, status }) => type === 'Established' && status === 'True');
    });
  }
}

/** Creates a namespace that enforces the strictest Pod Security Standard. */
export async function makeNamespace(): Promise<string> {
  const name = `paxoskv-crd-test-${randomBytes(4).toString('hex')}`;
  await mustKubectl(['apply', '--server-side', '-f', '-'], {
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name, labels: { 'pod-security.kubernetes.io/enforce': 'restricted' } },
  });
  return name;
}

export async function removeNamespace(name: string): Promise<void> {
  await mustKubectl(['delete', 'namespace', name, '--wait=false']);
}
