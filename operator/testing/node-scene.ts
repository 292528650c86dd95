/** A simulated cluster on nodes that come and go, and its operator. */
import assert from 'node:assert/strict';
import { CALM, Conflict, Died, type ReconcileOptions, SimulatedOperator } from './simulated-operator.ts';
import { World } from './world.ts';

/** The default of `spec.replacement.afterSeconds`. */
export const DELAY_MS = 600_000;

export class Scene {
  readonly world: World;
  readonly operator: SimulatedOperator;
  options: ReconcileOptions = CALM;

  constructor(replicas: number) {
    this.world = new World({ replicas, paused: false, image: 'good-1', retainsWhenScaled: false });
    this.operator = new SimulatedOperator(this.world);
  }

  /** The nodes are named by the letters of `nodes`. With `abc`, demo-0 leads on a, and demo-2 runs on c. */
  static async on(nodes: string, replicas = 3): Promise<Scene> {
    const scene = new Scene(replicas);
    for (const node of nodes) scene.power(node, true);
    await scene.run(12);
    scene.world.write(500);
    return scene;
  }

  power(node: string, isOn: boolean): void {
    const { nodes, pods, nowMs } = this.world;
    nodes.byName.set(node, { readySinceMs: isOn ? nowMs : undefined });
    for (const pod of pods.values())
      if (pod.node === node) Object.assign(pod, { frozen: !isOn, hidden: !isOn });
  }

  async run(rounds: number, isDone = (): boolean => false): Promise<void> {
    for (let round = 0; round < rounds && !isDone(); round += 1) {
      this.world.step();
      this.operator.takePicture();
      try {
        await this.operator.reconcile(this.options);
      } catch (error) {
        if (!(error instanceof Died || error instanceof Conflict)) throw error;
      }
      assert.deepEqual(this.world.violations, []);
    }
  }

  /** Lets the operator notice the current state, skips some time, and lets it act. */
  async after(ms: number, isDone?: () => boolean): Promise<void> {
    await this.run(6);
    this.world.nowMs += ms;
    await this.run(80, isDone);
  }

  condition(type: string): string {
    const found = this.world.status.conditions.find((each) => each.type === type);
    return `${found?.status} ${found?.reason}: ${found?.message}`;
  }

  get started(): number {
    return this.operator.events.filter(({ reason }) => reason === 'ReplacingMember').length;
  }

  assertHealthyOn(nodes: string): void {
    assert.match(this.condition('Ready'), /^True Serving/);
    assert.equal(
      this.world.status.members
        .map(({ node = '' }) => node)
        .toSorted()
        .join(''),
      nodes,
    );
    assert.deepEqual(this.world.nodes.retained, []);
  }
}
