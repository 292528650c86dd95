import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Checkpoint } from '../../../../lib/gateway-protocol/frames.ts';
import { NEW_OPENING } from '../../../../lib/gateway-protocol/testing/recorder.ts';
import { Failure } from '../../../replica/replica-api.ts';
import type { SessionsApi } from '../../../replica/resumable/sessions-api.ts';
import { LEADER_DISK_FULL } from '../../../replica/space-failures.ts';
import type { StoreReplica } from '../../../replica/testing/store-replica.ts';
import { eventually } from '../../../../lib/testing/eventually.ts';
import { VirtualPort } from '../link/testing/virtual-port.ts';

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
    // The refusal would lapse while the rows are computed.
    await ask(
      'FT.AGGREGATE idx * SORTBY 1 @n WITHCURSOR\r\n',
      /:0\r\n-CLUSTERDOWN the leader's disk is full.*\r\n$/,
    );
    fullDisk.mock.restore();
    virtual.loop.advance(1000);
    await ask('INCR n\r\n', /\r\n:1\r\n$/);
    assert.deepEqual(link.fieldsOf('detach'), []);
  });
}

test('an idle connection with a session reads after a move although the log has no space', async (t) => {
  const virtual = new VirtualPort();
  const link = virtual.connect();
  const ask = (stream: number, input: string, reply: string): Promise<true> => {
    link.frames.data(stream, 0, input);
    return eventually(`the reply is ${reply}`, () => {
      const outputs = link
        .fieldsOf('output')
        .filter((fields) => fields[0] === stream && fields[2] !== undefined);
      link.frames.confirm(stream, outputs.length);
      link.send();
      return link.outputOf(stream).endsWith(reply);
    });
  };
  const input = 'INCR n\r\n';
  link.frames.open(1, NEW_OPENING);
  await ask(1, input, ':1\r\n');
  const states = link
    .fieldsOf('output')
    .flatMap((fields) => (fields[2] as Checkpoint | undefined)?.state ?? []);
  const position = { replayFrom: input.length, answered: input.length };
  const fullDisk = t.mock.method((virtual.port.replica as StoreReplica).sessions, 'attach', refuse);
  link.frames.abandon(1);
  link.frames.open(2, {
    ...NEW_OPENING,
    ...position,
    attempt: 2,
    state: states.at(-1) ?? '',
    isSettled: true,
  });
  await ask(2, 'GET n\r\n', '$1\r\n1\r\n');
  await ask(2, input, 'was not executed, but an earlier attempt may have been\r\n');
  fullDisk.mock.restore();
  virtual.loop.advance(1000);
  await ask(2, input, ':2\r\n');
});
