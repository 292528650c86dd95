import assert from 'node:assert/strict';
import { test } from 'node:test';
import { collectDefaultMetrics, Registry } from 'prom-client';
import { EventLoopDelay } from './event-loop-delay.ts';

test('the lag metrics show the delays of the ticks since the last scrape', async () => {
  const registry = new Registry();
  collectDefaultMetrics({ register: registry });
  const delay = new EventLoopDelay(registry);
  const scrape = async (name: string) =>
    Number(new RegExp(`^nodejs_eventloop_lag_${name}_seconds (.+)`, 'm').exec(await registry.metrics())?.[1]);
  for (const delayMs of [-0.5, 1, 700]) delay.record(delayMs);
  assert.equal((await scrape('max')).toFixed(1), '0.7');
  assert.ok((await scrape('max')) < 0.001);
});
