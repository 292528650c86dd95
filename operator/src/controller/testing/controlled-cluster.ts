/** The cluster `shop/demo` in a simulated world, run by the real controller through a fake API server. */
import assert from 'node:assert/strict';
import { PAXOS_CLUSTER, type LooseObject } from '../cluster-objects.ts';
import { PaxosClusterController } from '../paxos-cluster-controller.ts';
import { dataOf, type SecretData } from '../secret-data.ts';
import { EVENT, POD, SECRET, STATEFUL_SET } from '../../kube/builtin-kinds.ts';
import { KubeApi } from '../../kube/kube-api.ts';
import type { Condition } from '../../resource/status/conditions.ts';
import type { PaxosClusterStatus } from '../../resource/status/status.ts';
import { eventually } from '../../../../node/lib/testing/eventually.ts';
import { FakeApiServer } from '../../../testing/fake-api-server.ts';
import { WorldInApiServer } from '../../../testing/world-in-api-server.ts';
import { World } from '../../../testing/world.ts';

const namespace = 'shop';
const NAME = { namespace, name: 'demo' };
const IMAGE = 'good:1';

export class ControlledCluster {
  readonly server = new FakeApiServer({ kinds: [PAXOS_CLUSTER] });
  #machine: WorldInApiServer | undefined;
  #controller: PaxosClusterController | undefined;

  async start(
    spec: { readonly replicas: number; readonly [field: string]: unknown },
    clusterVersion = 8,
  ): Promise<void> {
    const world = new World({
      replicas: spec.replicas,
      paused: false,
      image: IMAGE,
      retainsWhenScaled: true,
    });
    this.#machine = new WorldInApiServer(world, this.server, namespace);
    this.setClusterVersion(clusterVersion);
    await this.#machine.start();
    const { apiVersion, kind } = PAXOS_CLUSTER;
    // Nothing here runs a DaemonSet, so a test that wants gateways must report their state itself.
    const resource = {
      apiVersion,
      kind,
      metadata: NAME,
      spec: { image: IMAGE, gateway: { enabled: false }, ...spec },
    };
    this.server.create(PAXOS_CLUSTER, resource);
    await this.#startOperator();
  }

  async stop(): Promise<void> {
    await this.#controller?.stop();
    await this.#machine?.stop();
    this.server.close();
  }

  /** The operator that starts afterwards remembers nothing. */
  async whileOperatorIsDown(change: () => void | Promise<void>): Promise<void> {
    await this.#controller?.stop();
    await change();
    await this.#startOperator();
  }

  async patch(spec: object): Promise<void> {
    const api = new KubeApi({ transport: this.server.transport(), fieldManager: 'kubectl' });
    await api.patch(PAXOS_CLUSTER, NAME, { spec });
  }

  setClusterVersion(version: number): void {
    assert.ok(this.#machine);
    this.#machine.clusterVersion = version;
  }

  setOlderGateways(names: readonly string[]): void {
    assert.ok(this.#machine);
    this.#machine.olderGateways = names;
  }

  deletePods(): void {
    for (const { metadata } of this.server.list(POD, namespace))
      this.server.delete(POD, { namespace, name: metadata.name });
  }

  /** The volumes stay. */
  async deleteWorkload(): Promise<void> {
    this.server.delete(STATEFUL_SET, NAME);
    await eventually('the pods are gone', () => this.server.list(POD, namespace).length === 0);
  }

  generation(): number | undefined {
    return this.server.get(PAXOS_CLUSTER, NAME).metadata.generation;
  }

  condition(type: string): Condition | undefined {
    const { status } = this.server.get(PAXOS_CLUSTER, NAME) as { status?: PaxosClusterStatus };
    return status?.conditions?.find((each) => each.type === type);
  }

  async settled(): Promise<void> {
    await eventually(
      () => `the cluster is ready: ${this.condition('Ready')?.message}`,
      () => this.condition('Ready')?.status === 'True',
    );
    assert.deepEqual(this.#machine?.world.violations, []);
  }

  async event(reason: string, note: RegExp): Promise<void> {
    await eventually(`an event ${reason} matches ${note}`, () =>
      (this.server.list(EVENT, namespace) as LooseObject[]).some(
        (event) => event['reason'] === reason && note.test(String(event['note'])),
      ),
    );
  }

  secret(name: string): SecretData | undefined {
    return dataOf(this.server.find(SECRET, { namespace, name }));
  }

  createSecret(name: string, values: SecretData): void {
    const data = Object.fromEntries(Object.entries(values).map(([key, value]) => [key, btoa(value)]));
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { namespace, name }, data };
    this.server.create(SECRET, secret);
  }

  deleteSecret(name: string): void {
    this.server.delete(SECRET, { namespace, name });
  }

  async #startOperator(): Promise<void> {
    this.#controller = await startOperator(this.server);
  }
}

export async function startOperator(server: FakeApiServer): Promise<PaxosClusterController> {
  const controller = new PaxosClusterController({
    api: new KubeApi({ transport: server.transport(), fieldManager: 'paxoskv-operator' }),
    mayAct: () => true,
    namespaces: [],
    operator: undefined,
    documentation: 'docs',
    observer: () => {},
    reporter: 'paxoskv.dev/operator',
  });
  await controller.start();
  return controller;
}
