import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NEW_OPENING } from '../../gateway-protocol/testing/recorder.ts';
import { Failure } from '../../replica/replica-api.ts';
import type { SessionsApi } from '../../replica/resumable/sessions-api.ts';
import { LEADER_DISK_FULL } from '../../replica/space-failures.ts';
import type { StoreReplica } from '../../replica/testing/store-replica.ts';
import { eventually } from '../../testing/eventually.ts';
import { VirtualPort } from '../gateway/testing/virtual-port.ts';

const refuse: SessionsApi['attach'] = (_attachment, done) => done(new Failure('notDone', LEADER_DISK_FULL));

for (const [index, kind] of ['new', 'moved'].entries()) {
  test(`a ${kind} connection reads without a session while the log has no space, and writes later`, async (t) => {
    const virtual = new VirtualPort();
    const fullDisk = t.mock.method((virtual.port.replica as StoreReplica).sessions, 'attach', refuse);
    const link = virtual.connect();
    const ask = (input: string, replies: RegExp): Promise<true> => {
      link.frames.data(1, 0, input);
      return eventually(
        () => `the output ${link.outputOf(1)} matches ${replies}`,
        () => {
          link.frames.confirm(1, link.fieldsOf('output').filter((fields) => fields[2] !== undefined).length);
          link.send();
          return replies.test(link.outputOf(1));
        },
        30_000,
      );
    };
    link.frames.open(1, { ...NEW_OPENING, attempt: index + 1 });
    await ask(
      'EXISTS n\r\nINCR n\r\nEXISTS n\r\n',
      /^:0\r\n-CLUSTERDOWN the leader's disk is full.*\r\n:0\r\n$/,
    );
    fullDisk.mock.restore();
    virtual.loop.advance(1000);
    await ask('INCR n\r\n', /:0\r\n:1\r\n$/);
    assert.deepEqual(link.fieldsOf('detach'), []);
  });
}
