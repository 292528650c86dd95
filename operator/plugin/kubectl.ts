/**
 * All access to Kubernetes goes through the user's kubectl, so that contexts, credential plugins and proxies
 * work as they do there.
 */
import { type ChildProcess, type ChildProcessByStdio, spawn, spawnSync } from 'node:child_process';
import { pipeline, Readable, type Writable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { isatty } from 'node:tty';
import { EXIT, type ExitCode } from '../../node/lib/cli/exit-code.ts';
import { CommandFailure } from '../../node/lib/cli/failure.ts';
import type { CommandLine, OptionSpec } from '../../node/lib/cli/command-line.ts';
import { suggestedCommand } from '../../node/lib/suggested-command.ts';
import { KubectlStderr } from './kubectl-stderr.ts';
import { withoutKubercDefaults } from './kuberc.ts';

/** These options are passed to kubectl unchanged. */
export const KUBECTL_OPTIONS: readonly OptionSpec[] = [
  { name: 'namespace', short: 'n', value: 'NAME', help: 'namespace of the PaxosCluster' },
  { name: 'context', value: 'NAME', help: 'context in the kubeconfig' },
  { name: 'kubeconfig', value: 'FILE', help: 'the kubeconfig [$KUBECONFIG]' },
  { name: 'cluster', value: 'NAME', help: 'Kubernetes cluster in the kubeconfig' },
  { name: 'user', value: 'NAME', help: 'user in the kubeconfig' },
  { name: 'as', value: 'USER', help: 'user to impersonate' },
  { name: 'as-group', value: 'GROUP', help: 'group to impersonate', repeatable: true },
  { name: 'server', short: 's', value: 'URL', help: 'address of the API server' },
  { name: 'token', value: 'TOKEN', help: 'bearer token for the API server' },
  { name: 'certificate-authority', value: 'FILE', help: 'CA of the API server' },
  { name: 'request-timeout', value: 'TIME', help: 'how long to wait for the API server' },
];

/** Leaves time for a login in the browser. */
const REQUEST_MS_MAX = 120_000;
/**
 * The time limit after a credential plugin has shown a prompt. A device code is commonly valid for this long.
 */
const LOGIN_MS_MAX = 900_000;
/** A credential plugin, or a browser that it has opened, can keep standard error open after the exit. */
const STDERR_LINGER_MS = 1_000;
/** A user who has pressed Ctrl-C should not wait longer than this. */
const AT_ONCE_MS_MAX = 15_000;
const WRITING_VERBS = new Set(['apply', 'create', 'patch', 'delete', 'exec']);

const children = new Set<ChildProcess>();
process.once('exit', () => {
  for (const child of children) child.kill();
});

type KubectlProcess = ChildProcessByStdio<Writable | null, Readable, Readable>;

export interface Running {
  readonly stdout: Readable;
  /** Resolves to undefined on success. */
  readonly ended: Promise<CommandFailure | undefined>;
  readonly stop: () => void;
}

export class Kubectl {
  /** The options that a suggested command needs to reach the same API server as the same user. */
  readonly context: readonly string[];
  readonly #namespace: readonly string[];
  readonly #options: readonly string[];
  readonly #showPrompt: (text: string) => void;
  #environment: NodeJS.ProcessEnv | undefined;

  /** `showPrompt` gets what a credential plugin prints while kubectl waits for it. */
  constructor(line: Pick<CommandLine, 'texts'>, showPrompt: (text: string) => void) {
    this.#options = KUBECTL_OPTIONS.flatMap(({ name }) =>
      line.texts(name).map((value) => `--${name}=${value}`),
    );
    this.#namespace = this.#options.filter((option) => option.startsWith('--namespace='));
    this.context = this.#options
      .filter((option) => !/^--(?:namespace|request-timeout)=/.test(option))
      // Messages end up in logs and in bug reports.
      .map((option) => (option.startsWith('--token=') ? '--token=TOKEN' : option));
    this.#showPrompt = showPrompt;
  }

  /** Returns a command for the user to paste, which reaches the same namespace as this object. */
  suggest(...words: string[]): string {
    return suggestedCommand(['kubectl', ...words], [...this.#namespace, ...this.context]);
  }

  /** The usual advice after a failure. */
  suggestStatus(cluster: string): string {
    return this.suggest('paxoskv', 'status', cluster);
  }

  /** Starts kubectl without a time limit. A `--namespace` in `args` overrides the user's option. */
  start(args: readonly string[], input?: Readable, onPrompt?: () => void): Running {
    return this.#spawn(args, input, (prompt) => {
      this.#showPrompt(prompt);
      onPrompt?.();
    });
  }

  /** Like `start`, but the caller shows standard error, which also carries that of a command in a pod. */
  startWithStderr(args: readonly string[]): Running & { readonly stderr: Readable } {
    return this.#spawn(args, undefined, () => undefined);
  }

  #spawn(
    [verb = '', ...args]: readonly string[],
    input: Readable | undefined,
    showPrompt: (text: string) => void,
  ): Running & { readonly stderr: Readable } {
    this.#environment ??= withoutKubercDefaults(process.env);
    // A credential plugin may ask for a password only if it has the terminal.
    const stdin = input !== undefined ? 'pipe' : isatty(0) ? 'inherit' : 'ignore';
    const child = spawn('kubectl', [verb, ...this.#options, ...args], {
      env: this.#environment,
      stdio: [stdin, 'pipe', 'pipe'],
    }) as KubectlProcess;
    children.add(child);
    // If the input stream fails, kubectl also fails and reports the reason.
    if (input !== undefined && child.stdin !== null) pipeline(input, child.stdin, () => undefined);
    const { stdout, stderr } = child;
    return { stdout, stderr, ended: endOf(child, verb, showPrompt), stop: () => void child.kill() };
  }

  /** Blocks until kubectl has ended, so it also works while the process exits. Returns why it failed. */
  runAtOnce([verb = '', ...args]: readonly string[]): string | undefined {
    this.#environment ??= withoutKubercDefaults(process.env);
    const { status, error, stderr } = spawnSync('kubectl', [verb, ...this.#options, ...args], {
      env: this.#environment,
      stdio: ['ignore', 'ignore', 'pipe'],
      encoding: 'utf8',
      timeout: AT_ONCE_MS_MAX,
    });
    return status === 0 ? undefined : (error?.message ?? stderr.trim());
  }

  /** Runs kubectl and returns its output. `input` is sent as JSON. Throws `CommandFailure`. */
  async run(args: readonly string[], input?: object): Promise<string> {
    const json = input === undefined ? undefined : Readable.from([JSON.stringify(input)]);
    const running = this.start(args, json, () => {
      clearTimeout(timer);
      timer = setTimeout(running.stop, LOGIN_MS_MAX);
    });
    let timer = setTimeout(running.stop, REQUEST_MS_MAX);
    try {
      return await outputOf(running);
    } finally {
      clearTimeout(timer);
    }
  }

  async json<Value>(args: readonly string[], input?: object): Promise<Value> {
    return JSON.parse(await this.run([...args, '--output=json'], input)) as Value;
  }

  /** Returns undefined if the object does not exist. */
  async find<Item>(kind: string, name: string): Promise<Item | undefined> {
    const output = await this.run(['get', kind, name, '--ignore-not-found', '--output=json']);
    return output.trim() === '' ? undefined : (JSON.parse(output) as Item);
  }

  async list<Item>(kinds: string, ...options: string[]): Promise<Item[]> {
    return (await this.json<{ items: Item[] }>(['get', kinds, ...options])).items;
  }
}

export async function outputOf({ stdout, ended }: Running): Promise<string> {
  const [output, failure] = await Promise.all([text(stdout), ended]);
  if (failure !== undefined) throw failure;
  return output;
}

/** A `catch` handler for commands that continue without the result and report the failure. */
export function asFailure(error: unknown): CommandFailure {
  if (error instanceof CommandFailure) return error;
  throw error;
}

function endOf(child: KubectlProcess, verb: string, showPrompt: (text: string) => void): Running['ended'] {
  const stderr = new KubectlStderr(showPrompt);
  child.stderr.setEncoding('utf8').on('data', (chunk: string) => stderr.add(chunk));
  child.once('exit', () => {
    stderr.exited();
    setTimeout(() => child.stderr.destroy(), STDERR_LINGER_MS).unref();
  });
  return new Promise((resolve) => {
    child.once('error', ({ message }) =>
      resolve(new CommandFailure(EXIT.usage, `cannot start kubectl: ${message}`, 'put kubectl on the PATH')),
    );
    child.once('close', (code) => {
      children.delete(child);
      const reason = stderr.unseen || (child.killed ? '' : stderr.lastShown) || 'timed out';
      resolve(
        code === 0 ? undefined : new CommandFailure(exitCodeOf(verb, reason), `kubectl ${verb}: ${reason}`),
      );
    });
  });
}

function exitCodeOf(verb: string, reason: string): ExitCode {
  if (/\(NotFound\)|doesn't have a resource type/.test(reason)) return EXIT.no;
  if (/forbidden|Unauthorized|must be logged in|\((?:AlreadyExists|BadRequest)\)| is invalid/i.test(reason))
    return EXIT.refused;
  if (/Error in configuration|^error: (?:stat |error loading config|.* does not exist)/.test(reason))
    return EXIT.usage;
  return WRITING_VERBS.has(verb) ? EXIT.unknown : EXIT.unreachable;
}
