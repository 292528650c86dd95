/**
 * All access to Kubernetes goes through the user's kubectl, so that contexts, credential plugins and proxies
 * work as they do there.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { pipeline, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { EXIT, type ExitCode } from '../../node/src/cli/exit-code.ts';
import { CommandFailure } from '../../node/src/cli/failure.ts';
import type { CommandLine, OptionSpec } from '../../node/src/cli/command-line.ts';

/** Passed on as they are. */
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
/** Of a long output, the end has the reason. */
const ERROR_CHARACTERS_MAX = 4_096;
/** kubectl's own log, which repeats its error. */
const LOG_LINE = /^[IWE]\d{4} .*\n/gm;
const WRITING_VERBS = new Set(['create', 'patch', 'delete', 'exec']);

const children = new Set<ChildProcess>();
process.once('exit', () => {
  for (const child of children) child.kill();
});

export interface Running {
  readonly stdout: Readable;
  /** Undefined after a success. */
  readonly ended: Promise<CommandFailure | undefined>;
  readonly stop: () => void;
}

export class Kubectl {
  readonly #options: readonly string[];

  constructor(line: CommandLine) {
    this.#options = KUBECTL_OPTIONS.flatMap(({ name }) =>
      line.texts(name).map((value) => `--${name}=${value}`),
    );
  }

  /** Without a time limit. A `--namespace` in `args` overrides the user's. */
  start([verb = '', ...args]: readonly string[], input?: Readable): Running {
    const child = spawn('kubectl', [verb, ...this.#options, ...args]);
    children.add(child);
    // If the input breaks off, kubectl fails and says why.
    pipeline(input ?? Readable.from([]), child.stdin, () => undefined);
    let errors = '';
    child.stderr.setEncoding('utf8').on('data', (chunk: string) => {
      errors = (errors + chunk).slice(-ERROR_CHARACTERS_MAX);
    });
    const ended = new Promise<CommandFailure | undefined>((resolve) => {
      child.once('error', ({ message }) =>
        resolve(
          new CommandFailure(EXIT.usage, `kubectl can't be started: ${message}`, 'put kubectl on the PATH'),
        ),
      );
      child.once('close', (code) => {
        children.delete(child);
        const reason = errors.replace(LOG_LINE, '').trim() || 'no answer in time';
        resolve(
          code === 0 ? undefined : new CommandFailure(exitCodeOf(verb, reason), `kubectl ${verb}: ${reason}`),
        );
      });
    });
    return { stdout: child.stdout, ended, stop: () => void child.kill() };
  }

  /** Its output. `input` is sent as JSON. Throws `CommandFailure`. */
  async run(args: readonly string[], input?: object): Promise<string> {
    const running = this.start(
      args,
      input === undefined ? undefined : Readable.from([JSON.stringify(input)]),
    );
    const timer = setTimeout(running.stop, REQUEST_MS_MAX);
    try {
      return await outputOf(running);
    } finally {
      clearTimeout(timer);
    }
  }

  async json<Value>(args: readonly string[], input?: object): Promise<Value> {
    return JSON.parse(await this.run([...args, '--output=json'], input)) as Value;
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

/** For `catch`, where a command goes on without the result and shows why. */
export function asFailure(error: unknown): CommandFailure {
  if (error instanceof CommandFailure) return error;
  throw error;
}

function exitCodeOf(verb: string, reason: string): ExitCode {
  if (/\(NotFound\)|doesn't have a resource type/.test(reason)) return EXIT.no;
  if (/forbidden|Unauthorized|must be logged in|\((?:AlreadyExists|BadRequest)\)| is invalid/i.test(reason))
    return EXIT.refused;
  if (/Error in configuration|^error: (?:stat |error loading config|.* does not exist)/.test(reason))
    return EXIT.usage;
  return WRITING_VERBS.has(verb) ? EXIT.unknown : EXIT.unreachable;
}
