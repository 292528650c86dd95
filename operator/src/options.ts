/** The command-line options of the operator. */
import { HELP_OPTIONS, CommandLine, type OptionSpec } from '../../node/lib/cli/command-line.ts';
import { InvalidInput } from '../../node/lib/errors.ts';
import {
  LOG_OPTIONS,
  type LoggingOptions,
  loggingOptions,
  type Surroundings,
} from '../../node/lib/logging/logging-options.ts';
import { ALL_ADDRESSES } from '../../node/lib/addresses.ts';

export interface Options {
  /** The managed namespaces. An empty list means all namespaces. */
  readonly namespaces: readonly string[];
  /** If undefined, the operator's own namespace is used. */
  readonly leaseNamespace: string | undefined;
  readonly leaseName: string;
  readonly healthHost: string;
  readonly healthPort: number;
  /** The port of the console for all clusters, on 127.0.0.1. If undefined, there is no console. */
  readonly consolePort: number | undefined;
  /** Labels by which NetworkPolicies select the operator's pods. */
  readonly podLabels: Readonly<Record<string, string>>;
  /** The base URL of the documentation, without a trailing slash. */
  readonly documentation: string;
  readonly log: LoggingOptions;
}

const ABOUT = `Manages PaxosKV clusters on Kubernetes.

The operator connects to the API server with the first of these that is available: KUBECONFIG, ~/.kube/config, or the pod's service account.`;

const OPTIONS: readonly OptionSpec[] = [
  { name: 'namespaces', value: 'NAME,...', help: 'namespaces to manage (default: all)' },
  {
    name: 'lease-namespace',
    value: 'NAME',
    help: "namespace of the Lease (default: the operator's namespace)",
  },
  {
    name: 'lease-name',
    value: 'NAME',
    help: 'Lease that the active operator holds',
    fallback: 'paxoskv-operator',
  },
  {
    name: 'health-host',
    value: 'ADDRESS',
    help: 'address of /healthz, /readyz and /metrics',
    fallback: ALL_ADDRESSES,
  },
  {
    name: 'health-port',
    value: 'PORT',
    help: 'port of these endpoints, or 0 for any free port',
    fallback: '8081',
  },
  {
    name: 'console-port',
    value: 'PORT',
    help: 'serve a console for all clusters on this port of 127.0.0.1, without authentication (default: none)',
  },
  {
    name: 'pod-labels',
    value: 'NAME=VALUE,...',
    help: "labels of the operator's pods, for NetworkPolicies",
    fallback: 'app.kubernetes.io/name=paxoskv-operator',
  },
  {
    name: 'documentation',
    value: 'URL',
    help: 'base URL of docs/, for links in conditions and events (default: file names)',
  },
  LOG_OPTIONS.format,
  LOG_OPTIONS.level,
  ...HELP_OPTIONS,
];

/**
 * Manifests are templated and patched. OLM passes an empty `--namespaces=` for all namespaces, and a patch
 * may append an option that is already there, in which case the last value counts.
 */
const LENIENT = { repeatable: true, mayBeEmpty: true } as const;

const PORT_MAX = 65_535;
const NAMESPACE = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;
const LABEL = /^([A-Za-z0-9./_-]+)=([A-Za-z0-9._-]*)$/;

/** Returns the text to print for `--help` and `--version`. Throws `InvalidInput`. */
export function parseOptions(argv: readonly string[], surroundings: Surroundings): Options | string {
  const line = new CommandLine(
    OPTIONS.map((option) => Object.assign({}, option, LENIENT)),
    argv,
  );
  const text = line.helpOrVersion('paxoskv-operator', ABOUT);
  if (text !== undefined) return text;
  const leaseNamespace = line.text('lease-namespace');
  return Object.freeze({
    namespaces: listOf(line.text('namespaces')).map((name) => namespaceOf('--namespaces', name)),
    leaseNamespace:
      leaseNamespace === undefined ? undefined : namespaceOf('--lease-namespace', leaseNamespace),
    leaseName: line.text('lease-name') ?? '',
    healthHost: line.text('health-host') ?? '',
    healthPort: line.integer('health-port', 0, PORT_MAX),
    consolePort: line.has('console-port') ? line.integer('console-port', 0, PORT_MAX) : undefined,
    documentation: documentationOf(line.text('documentation')),
    podLabels: Object.fromEntries(listOf(line.text('pod-labels')).map(labelOf)),
    log: loggingOptions({ format: line.text('log-format'), level: line.text('log-level') }, surroundings),
  });
}

function namespaceOf(option: string, name: string): string {
  if (NAMESPACE.test(name)) return name;
  throw new InvalidInput(option, name, 'must use names of at most 63 lower-case letters, digits and hyphens');
}

/** The default: the folder in the repository. */
const DOCUMENTATION = 'docs';

function documentationOf(url: string | undefined): string {
  if (url === undefined) return DOCUMENTATION;
  if (!/^https?:\/\/[^\s?#]+$/.test(url))
    throw new InvalidInput(
      '--documentation',
      url,
      'must be a URL without a query, such as https://example.com/docs',
    );
  return url.replace(/\/+$/, '');
}

function listOf(text: string | undefined): string[] {
  return (text ?? '')
    .split(',')
    .map((each) => each.trim())
    .filter((each) => each !== '');
}

function labelOf(text: string): [string, string] {
  const [, name, value] = LABEL.exec(text) ?? [];
  if (name === undefined || value === undefined)
    throw new InvalidInput('--pod-labels', text, 'must be NAME=VALUE,...');
  return [name, value];
}
