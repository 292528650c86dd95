/** Kills pods, deletes volumes and changes settings for a long time, while a client reads and writes. */
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { whyNotHealthy } from './testing/cluster.ts';
import { FaultTimeline } from './testing/fault-timeline.ts';
import { OUTAGE_MS } from './testing/load.ts';
import { story } from './testing/story.ts';

const MINUTE_MS = 60_000;
const SOAK_MS = Number(process.env['E2E_SOAK_MINUTES'] ?? '20') * MINUTE_MS;
const KILL_EVERY_MS = 30_000;
const VOLUME_EVERY_MS = 2 * MINUTE_MS;
const ROLL_EVERY_MS = 5 * MINUTE_MS;
const HEALED_MS = 5 * MINUTE_MS;

const anyPod = (): string => `demo-${Math.floor(Math.random() * 3)}`;

story('a soak ends with a linearizable history and a healthy cluster', async (world) => {
  const cluster = await world.createCluster(3);
  const load = await world.load(cluster);
  const { clusterId } = (await cluster.read()).status ?? {};
  const startedAt = performance.now();
  const last = { volume: startedAt, roll: startedAt };
  const done = { kills: 0, volumes: 0, rolls: 0 };
  const faults = new FaultTimeline();
  const announce = async (text: string): Promise<void> => {
    const trouble = whyNotHealthy(await cluster.read());
    faults.add({ atMs: performance.now(), text, trouble });
  };
  for (let next = startedAt; next < startedAt + SOAK_MS; next += KILL_EVERY_MS) {
    await pause(Math.max(0, next - performance.now()));
    const now = performance.now();
    if (now - last.roll >= ROLL_EVERY_MS) {
      last.roll = now;
      done.rolls += 1;
      await announce('a rolling update began');
      await cluster.patch({ pod: { env: [{ name: 'ROLL', value: `${done.rolls}` }] } });
    }
    if (now - last.volume >= VOLUME_EVERY_MS) {
      // Two lost volumes of three would be a lost quorum.
      await cluster.healthy(HEALED_MS);
      last.volume = now;
      done.volumes += 1;
      const pod = anyPod();
      await announce(`${pod} lost its volume`);
      await world.namespace.must('delete', 'pvc', `data-${pod}`, '--wait=false');
      await world.namespace.must('delete', 'pod', pod, '--wait=false');
      world.log(`${pod} lost its volume`);
    } else {
      const pod = anyPod();
      done.kills += 1;
      const isCrash = done.kills % 2 === 0;
      await announce(isCrash ? `the process of ${pod} crashed` : `${pod} was deleted by force`);
      const killed = await (isCrash
        ? world.namespace.crash(pod, 'node')
        : world.namespace.run('delete', 'pod', pod, '--grace-period=0', '--force', '--wait=false'));
      world.log(`${pod} was killed${killed?.accepted === false ? ', but was not there' : ''}`);
    }
  }
  // The status may not show the last failure yet.
  await pause(KILL_EVERY_MS);
  const { status } = await cluster.healthy(HEALED_MS);
  world.log(`${done.kills} pods killed, ${done.volumes} volumes lost, ${done.rolls} rolling updates`);
  const { longestGapMs, sinceLongestGapMs } = await load.measurements();
  const gapEndMs = performance.now() - sinceLongestGapMs;
  world.log(`the longest time without a write was ${longestGapMs} ms, during these faults:`);
  const causes = faults.during(gapEndMs - longestGapMs, gapEndMs);
  for (const line of causes) world.log(`  ${line}`);
  // A kill during a rolling update can stop a second replica of three. Writes then wait for a pod to start.
  assert.ok(longestGapMs < OUTAGE_MS || causes.length > 1, 'a single fault causes no outage');
  assert.equal(status?.clusterId, clusterId);
  world.log(await load.assertNothingLost());
});
