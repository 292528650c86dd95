import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Checkpoint } from '../../../lib/gateway-protocol/frames.ts';
import { NEW_OPENING } from '../../../lib/gateway-protocol/testing/recorder.ts';
import { LINK_REQUEST, type TestSocket, VirtualPort } from '../gateway/link/testing/virtual-port.ts';

const CLIENT_ID = 'CLIENT ID\r\n';

function checkpointsOf(link: TestSocket): Checkpoint[] {
  return link.fieldsOf('output').flatMap(([, , checkpoint]) => (checkpoint ?? []) as Checkpoint[]);
}

/** Opens a connection with a session, and asks for its id. */
function open(link: TestSocket, connection = 1): TestSocket {
  link.open(connection, CLIENT_ID);
  link.frames.confirm(connection, checkpointsOf(link).length);
  link.send();
  assert.match(link.outputOf(connection), /^:\d+\r\n$/);
  return link;
}

/** Resumes connection 1 on a new link, and returns the reply to another `CLIENT ID`. */
function resume(world: VirtualPort, earlier: TestSocket): string {
  const state = checkpointsOf(earlier).findLast((each) => each.state !== undefined)?.state ?? assert.fail();
  const answered = CLIENT_ID.length;
  const link = world.connect();
  link.frames.open(1, { ...NEW_OPENING, attempt: 2, replayFrom: answered, answered, state });
  link.frames.data(1, 0, CLIENT_ID);
  link.send();
  return link.outputOf(1);
}

test('a resumed connection takes its id over from its earlier stream', () => {
  const world = new VirtualPort();
  const earlier = open(world.connect());
  assert.equal(resume(world, earlier), earlier.outputOf(1));
  assert.deepEqual([earlier.fieldsOf('detach').length, world.port.clients.size], [1, 1]);
});

const OTHER_CLIENTS: Readonly<Record<string, (world: VirtualPort) => string>> = {
  'a direct client': (world) => {
    // A link uses up an id too.
    world.connect();
    return world.connect(CLIENT_ID).text;
  },
  'another client of its gateway': (world) => open(world.connect(), 2).outputOf(2),
  'a client of another gateway': (world) =>
    open(world.connect(LINK_REQUEST.replace('0000', '1111'))).outputOf(1),
};

for (const [title, connect] of Object.entries(OTHER_CLIENTS)) {
  test(`a resumed connection gets a new id if ${title} has its earlier one`, () => {
    const before = new VirtualPort();
    const earlier = open(before.connect());
    // The clock stands still, so the ids recur after a restart.
    const restarted = new VirtualPort(10, before.replica);
    const id = connect(restarted);
    assert.equal(id, earlier.outputOf(1));
    const newId = resume(restarted, earlier);
    assert.deepEqual(
      Array.from(restarted.port.clients.keys(), (each) => `:${each}\r\n`),
      [id, newId],
    );
  });
}
