/** Collects the files of a report, and redacts them before they leave memory. */
import { CommandFailure } from '../../node/lib/cli/failure.ts';
import { PAXOSKV_VERSION } from '../../node/lib/release.ts';
import { suggestedCommand } from '../../node/lib/suggested-command.ts';
import { passwordSources, validPasswordsSource } from '../src/desired/password-sources.ts';
import { clusterSecretName, ordersName } from '../src/desired/names.ts';
import { rootName } from '../src/desired/shard-labels.ts';
import { accessSecretName } from '../src/desired/standby/access.ts';
import type { PaxosCluster } from '../src/resource/paxos-cluster.ts';
import { AdminPorts } from './admin-ports.ts';
import { ContainerLog } from './container-log.ts';
import { asFailure, type Kubectl } from './kubectl.ts';
import { byTime, type LogLine } from './log-line.ts';
import { overviewOf } from './overview.ts';
import { allPods, clusterSelector, containersOf, operatorPods, type Pod } from './pods.ts';
import { redactedLine, Redaction } from './redaction.ts';
import { readSecret } from './secrets.ts';
import { NO_RESOURCE, readShards } from './sharding/shards.ts';

const KINDS = [
  'statefulsets',
  'deployments',
  'persistentvolumeclaims',
  'services',
  'poddisruptionbudgets',
  'networkpolicies',
];
/**
 * The limit per container instance. It covers weeks at the default log level and is small enough to attach.
 */
const LOG_LINES_MAX = 10_000;
/** Does not match the host and port keys of a binding Secret, whose values must stay in the report. */
const SECRET_KEY = /password|secret|key|token/i;

export class Report {
  readonly #kubectl: Kubectl;
  readonly #cluster: PaxosCluster;
  readonly #redaction: Redaction;
  readonly #files = new Map<string, string>();
  readonly #missing: string[] = [];

  /** The reports of the shards of a cluster share one `redaction`. */
  constructor(
    kubectl: Kubectl,
    cluster: PaxosCluster,
    redaction = new Redaction(cluster.spec.podTemplate?.spec),
  ) {
    this.#kubectl = kubectl;
    this.#cluster = cluster;
    this.#redaction = redaction;
    // The commands in the status have got these options, which describe the user's machine.
    redaction.addSecret(suggestedCommand(kubectl.context));
  }

  async collect(): Promise<{ files: Map<string, string>; missing: string[] }> {
    const kubectl = this.#kubectl;
    const { name } = this.#cluster.metadata;
    const [pods = [], operators, versions] = await Promise.all([
      this.#attempt('pods', allPods(kubectl, [name])),
      operatorPods(kubectl).catch(asFailure),
      this.#attempt('versions', kubectl.json<object>(['version'])),
      this.#learnSecrets(),
    ]);
    this.#add('versions', { plugin: PAXOSKV_VERSION, ...versions });
    this.#add('objects/pods', pods);
    await this.#addObjects();
    await this.#addReplicas(operators);
    await this.#addLogs('logs', pods);
    if (operators instanceof CommandFailure) this.#missing.push(`the operator: ${operators.message}`);
    else {
      this.#add('operator/pods', operators);
      await this.#addLogs('operator/logs', operators);
    }
    await this.#addShards();
    this.#add('missing', this.#missing);
    return {
      files: new Map([...this.#files].map(([file, text]) => [file, this.#redaction.text(text)])),
      missing: this.#missing,
    };
  }

  async #addShards(): Promise<void> {
    const [, ...others] =
      (await this.#attempt('the other shards', readShards(this.#kubectl, this.#cluster))) ?? [];
    for (const { name, cluster } of others) {
      const report = cluster && (await new Report(this.#kubectl, cluster, this.#redaction).collect());
      for (const [file, text] of report?.files ?? []) this.#files.set(`shards/${name}/${file}`, text);
      for (const each of report?.missing ?? [NO_RESOURCE]) this.#missing.push(`${name}: ${each}`);
    }
  }

  async #learnSecrets(): Promise<void> {
    const { spec } = this.#cluster;
    const passwords = [...passwordSources(this.#cluster).keys()].flatMap((user) => [
      passwordSources(this.#cluster).get(user),
      validPasswordsSource(this.#cluster, user),
    ]);
    const names = new Set([
      clusterSecretName(rootName(this.#cluster)),
      ...passwords.map((source) => source?.secretName),
      spec.sentinel?.secretName,
      accessSecretName(this.#cluster),
      spec.standby?.source?.secretName,
      ...[spec.backup?.destination, spec.bootstrap?.recovery?.source, spec.standby?.source?.archive].map(
        (location) => (location?.s3 ?? location?.azure)?.secretName,
      ),
    ]);
    for (const secret of names) {
      if (secret === undefined) continue;
      const entries = await this.#attempt(
        `the Secret ${secret}, which is needed to redact its values from the report`,
        readSecret(this.#kubectl, secret),
      );
      const isSecret = (key: string): boolean =>
        SECRET_KEY.test(key) || passwords.some((source) => source?.key === key);
      for (const [key, value] of entries ?? []) if (isSecret(key)) this.#redaction.addSecret(value);
    }
  }

  async #addObjects(): Promise<void> {
    const kubectl = this.#kubectl;
    const { name } = this.#cluster.metadata;
    const { spec, status } = this.#cluster;
    this.#add('objects/paxoscluster', this.#cluster);
    const kinds = (spec.gateway ?? status.gateway) === undefined ? KINDS : [...KINDS, 'daemonsets'];
    await Promise.all(
      kinds.map(async (kind) =>
        this.#add(`objects/${kind}`, await this.#attempt(kind, kubectl.list(kind, clusterSelector(name)))),
      ),
    );
    this.#add(
      'objects/orders',
      await this.#attempt('orders', kubectl.json(['get', 'configmap', ordersName(name)])),
    );
    const events = await this.#attempt(
      'events',
      kubectl.list<{ involvedObject: { name?: string } }>('events', '--sort-by=.metadata.creationTimestamp'),
    );
    // Match by name, because the labels of a deleted pod are not available.
    const ours = new RegExp(
      `^(?:data-)?${name}(?:-(?:\\d+|leader|read|peers|shards|restore|replicator.*|archiver.*|gateway.*))?$`,
    );
    this.#add(
      'events',
      events?.filter(({ involvedObject }) => ours.test(involvedObject.name ?? '')),
    );
  }

  async #addReplicas(operators: readonly Pod[] | CommandFailure): Promise<void> {
    const admin = new AdminPorts(this.#kubectl, this.#cluster);
    const replicas = await this.#attempt('replicas', admin.survey());
    if (replicas === undefined) return;
    this.#add('status', overviewOf(this.#cluster, replicas, operators));
    for (const { name, status, failure } of replicas) {
      if (failure !== undefined) this.#missing.push(`the status of ${name}: ${failure.message}`);
      if (status === undefined) continue;
      this.#add(`replicas/${name}/status`, status);
      const metrics = await this.#attempt(`the metrics of ${name}`, admin.ask(name, '/metrics'));
      if (metrics !== undefined) this.#files.set(`replicas/${name}/metrics.txt`, metrics.toString());
    }
  }

  async #addLogs(file: string, pods: readonly Pod[]): Promise<void> {
    const lines: LogLine[] = [];
    const read = async (pod: Pod): Promise<void> => {
      for (const container of containersOf(pod).filter(({ name }) =>
        this.#redaction.ownContainers.has(name),
      )) {
        const log = new ContainerLog(this.#kubectl, pod, undefined, (line) => void lines.push(line));
        const failure = await log.read(container, `--tail=${LOG_LINES_MAX}`);
        if (failure !== undefined)
          this.#missing.push(`the log of ${pod.metadata.name}/${container.name}: ${failure.message}`);
      }
    };
    await Promise.all(pods.map(read));
    const { metadata } = this.#cluster;
    // The operator also logs about other clusters.
    const records = lines
      .toSorted(byTime)
      .map(redactedLine)
      .filter(
        ({ namespace, name }) =>
          namespace === undefined || (namespace === metadata.namespace && name === metadata.name),
      );
    this.#files.set(`${file}.jsonl`, records.map((record) => `${JSON.stringify(record)}\n`).join(''));
  }

  #add(file: string, value: unknown): void {
    if (value !== undefined)
      this.#files.set(`${file}.json`, `${JSON.stringify(this.#redaction.object(value), undefined, 2)}\n`);
  }

  async #attempt<Value>(what: string, reading: Promise<Value>): Promise<Value | undefined> {
    try {
      return await reading;
    } catch (error) {
      this.#missing.push(`${what}: ${asFailure(error).message}`);
      return undefined;
    }
  }
}
