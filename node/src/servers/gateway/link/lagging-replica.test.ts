/** New connections of a gateway on a replica that does not know yet that `default` needs a password. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NEW_OPENING } from '../../../../lib/gateway-protocol/testing/recorder.ts';
import { VirtualPort } from './testing/virtual-port.ts';

for (const attempt of [1, 2])
  test(`AUTH succeeds in attempt ${attempt}, and no session is opened before it`, (t) => {
    const world = new VirtualPort();
    const { replica, loop } = world;
    const reads = t.mock.method(replica, 'read', () => undefined);
    const writes = t.mock.method(replica, 'write', () => undefined);
    const link = world.connect();
    link.frames.open(1, { ...NEW_OPENING, connection: 1, attempt });
    link.frames.data(1, 0, 'AUTH sesame\r\nPING\r\n');
    link.send();
    // The gateway would save the session with a login that no other replica accepts.
    assert.equal(writes.mock.callCount(), 0);

    t.mock.restoreAll();
    assert.equal(world.connect('ACL SETUSER default >sesame\r\n').text, '+OK\r\n');
    for (const call of reads.mock.calls) Reflect.apply(replica.read.bind(replica), undefined, call.arguments);
    loop.advance(0);
    assert.deepEqual(link.fieldsOf('end'), []);
    assert.equal(link.outputOf(1), '+OK\r\n+PONG\r\n');
  });
