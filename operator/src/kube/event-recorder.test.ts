import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { FakeApiServer } from '../../testing/fake-api-server.ts';
import { Refused } from '../../testing/refused.ts';
import { CONFIG_MAP, EVENT, NAMESPACE } from './builtin-kinds.ts';
import { type EventDetails, EventRecorder } from './event-recorder.ts';
import { KubeApi } from './kube-api.ts';
import type { KubeObject, Live } from './kube-object.ts';
import type { RuntimeEvent } from './runtime-event.ts';

type EventObject = KubeObject & {
  readonly note: string;
  readonly reason: string;
  readonly regarding: { readonly uid: string; readonly name: string };
  readonly series?: { readonly count: number };
};

class Recorder {
  readonly server = new FakeApiServer();
  readonly regarding: Live = this.server.create(CONFIG_MAP, {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { namespace: 'test', name: 'example' },
  });
  readonly dropped: string[] = [];
  readonly recorder = new EventRecorder({
    api: new KubeApi({ transport: this.server.transport(), fieldManager: 'test' }),
    controller: 'paxoskv.dev/test',
    observer: (event: RuntimeEvent) => event.kind === 'eventDropped' && this.dropped.push(event.why),
  });

  record(details: Partial<EventDetails> = {}): void {
    const { regarding } = this;
    this.recorder.record({
      regarding,
      type: 'Normal',
      reason: 'Example',
      action: 'Example',
      note: 'An example.',
      ...details,
    });
  }

  events(): Live<EventObject>[] {
    return this.server.list<EventObject>(EVENT);
  }
}

suite('EventRecorder', () => {
  test('records events about cluster-scoped objects in `default`', async () => {
    const example = new Recorder();
    const regarding = example.server.create(NAMESPACE, {
      apiVersion: 'v1',
      kind: 'Namespace',
      metadata: { name: 'n' },
    });
    example.record({ regarding });
    await example.recorder.stop();
    assert.deepEqual(
      example.events().map(({ metadata }) => metadata.namespace),
      ['default'],
    );
  });

  test('sends a thousand equal events as one Event, with a dozen requests', async () => {
    const example = new Recorder();
    for (let time = 0; time < 1_000; time += 1) {
      example.record();
      if (time % 10 === 0) await new Promise((resolve) => setImmediate(resolve));
    }
    await eventually('the series', () => (example.events()[0]?.series?.count ?? 0) >= 512);
    await example.recorder.stop();
    assert.equal(example.events().length, 1);
    assert.ok(example.server.writes.length <= 10, `${example.server.writes.length} writes`);
    assert.deepEqual(example.dropped, []);
  });

  test('drops Events above the limit for an object, and reports it', async () => {
    const example = new Recorder();
    for (let index = 0; index < 40; index += 1) example.record({ type: 'Normal', note: `Text ${index}.` });
    example.record({ type: 'Warning', note: 'A warning.' });
    await example.recorder.stop();
    assert.equal(example.events().length, 26);
    assert.equal(example.dropped.length, 15);
  });

  test('creates a deleted Event again', async () => {
    const example = new Recorder();
    example.record();
    await eventually('the Event', () => example.events().length === 1);
    const first = example.events()[0];
    example.server.delete(EVENT, first?.metadata ?? { name: '' });
    example.record();
    await eventually('it again', () => example.events().length === 1);
    assert.notEqual(example.events()[0]?.metadata.uid, first?.metadata.uid);
    await example.recorder.stop();
  });

  test('retries while the API server is unavailable, and drops Events that it refuses', async () => {
    const example = new Recorder();
    example.server.fail(1, new Refused(500, 'InternalError', 'etcd is away'));
    example.record();
    await eventually('the Event', () => example.events().length === 1);
    example.server.fail(1, new Refused(403, 'Forbidden', 'the namespace is being terminated'));
    example.record({ note: 'Refused.' });
    await eventually('a refusal', () => example.dropped.length === 1);
    assert.match(example.dropped[0] ?? '', /being terminated/);
    await example.recorder.stop();
  });

  test('stop() does not wait for an unavailable API server', async () => {
    const example = new Recorder();
    example.server.fail(Infinity, 'cut');
    for (let index = 0; index < 5; index += 1) example.record({ note: `Text ${index}.` });
    await example.recorder.stop();
    assert.equal(example.dropped.length, 5);
    assert.equal(example.server.writes.length, 1);
    example.record();
    assert.equal(example.server.writes.length, 1);
  });

  test('cuts long texts between characters', async () => {
    const example = new Recorder();
    example.record({ note: 'x'.repeat(5_000), reason: 'R'.repeat(500) });
    example.record({ note: `x${'ü'.repeat(1_000)}` });
    example.record({ note: `x${'🦭'.repeat(1_000)}` });
    await example.recorder.stop();
    assert.deepEqual(
      example
        .events()
        .map(
          ({ note, reason }) =>
            `${Buffer.byteLength(note)} bytes of ${Array.from(note).at(-1)}, ${reason.length}`,
        )
        .toSorted(),
      ['1021 bytes of 🦭, 7', '1023 bytes of ü, 7', '1024 bytes of x, 128'],
    );
    for (const { note } of example.events()) assert.ok(note.isWellFormed());
  });
});
