/**
 * A kuberc holds default options for the commands that the user types. In the plugin's commands they would
 * ask for confirmations that nobody sees, change the output, or turn a write into a dry run. Turning the
 * kuberc off would also lift its policy for credential plugins, so kubectl gets a copy without the defaults.
 * Aliases need no care, because they cannot replace a command of kubectl.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { devNull, tmpdir } from 'node:os';
import path from 'node:path';
import { EXIT } from '../../node/lib/cli/exit-code.ts';
import { CommandFailure } from '../../node/lib/cli/failure.ts';

/** The names of the field in the versions v1beta1 and v1alpha1. */
const DEFAULTS_FIELDS = ['defaults', 'overrides'];
const DOCUMENT_SEPARATOR = /^---.*$/m;
const CONVERSION_MS_MAX = 60_000;

/** The environment for kubectl. Throws `CommandFailure`. */
export function withoutKubercDefaults(environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const documents = readKuberc(environment).split(DOCUMENT_SEPARATOR);
  const cleaned = documents.map((document) => withoutDefaults(document, environment));
  if (cleaned.every((document, index) => document === documents[index])) return environment;
  return { ...environment, KUBERC: writeCopy(cleaned.join('\n---\n')) };
}

/** Empty if there is none. A file that cannot be read is left to kubectl, which reports it. */
function readKuberc({ KUBERC, KUBECTL_KUBERC, HOME = '' }: NodeJS.ProcessEnv): string {
  if (KUBERC === 'off' || KUBECTL_KUBERC?.toLowerCase() === 'false') return '';
  try {
    return readFileSync(KUBERC || path.join(HOME, '.kube/kuberc'), 'utf8');
  } catch {
    return '';
  }
}

/** The plugin has no YAML parser, so kubectl removes the fields, without a server and without credentials. */
function withoutDefaults(document: string, environment: NodeJS.ProcessEnv): string {
  if (!DEFAULTS_FIELDS.some((field) => document.includes(field))) return document;
  const patch = JSON.stringify(Object.fromEntries(DEFAULTS_FIELDS.map((field) => [field, null])));
  const { status, signal, stdout } = spawnSync(
    'kubectl',
    ['patch', '--local', '--filename=-', '--type=merge', `--patch=${patch}`, '--output=yaml'],
    {
      input: document,
      encoding: 'utf8',
      env: { ...environment, KUBERC: 'off', KUBECONFIG: devNull },
      timeout: CONVERSION_MS_MAX,
    },
  );
  if (signal !== null) throw new CommandFailure(EXIT.usage, 'kubectl did not finish reading your kuberc');
  // kubectl takes no defaults from a document that it cannot parse.
  return status === 0 ? stdout : document;
}

function writeCopy(text: string): string {
  try {
    const folder = mkdtempSync(path.join(tmpdir(), 'kubectl-paxoskv-'));
    process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
    const file = path.join(folder, 'kuberc');
    writeFileSync(file, text);
    return file;
  } catch (cause) {
    throw new CommandFailure(
      EXIT.usage,
      `cannot write a temporary copy of your kuberc without its defaults: ${(cause as Error).message}`,
      'set TMPDIR to a writable directory',
      { cause },
    );
  }
}
