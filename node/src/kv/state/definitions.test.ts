import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Store } from '../store.ts';

const namesOf = (texts: ReadonlyMap<string, string>): string[] => [...texts.keys()];

test('a definition counts in bytes and digest, and outlasts the keys', () => {
  const store = new Store();
  store.state.definitions.set('script', 'a', 'return 1');
  assert.notEqual(store.state.digest.text, new Store().state.digest.text);
  store.keyspace.put('key', 'value', 0);
  store.keyspace.clear();
  assert.equal(store.state.definitions.get('script', 'a'), 'return 1');
  assert(store.quota.usedBytes > 0);
  store.state.definitions.clear('script');
  assert.equal(store.quota.usedBytes, 0);
});

test('what is derived is kept until its kind changes', () => {
  const { definitions } = new Store().state;
  const first = definitions.derived('user', namesOf);
  definitions.set('script', 'a', '');
  assert.equal(definitions.derived('user', namesOf), first);
  definitions.set('user', 'b', '');
  assert.deepEqual(definitions.derived('user', namesOf), ['b']);
});

test('a listener hears of changes and of a snapshot, until it is removed', () => {
  let { definitions } = new Store().state;
  const heard: (string | undefined)[] = [];
  const remove = definitions.onChange('setting', () => heard.push(definitions.get('setting', 'a')));
  definitions.set('setting', 'a', '1');
  definitions.set('setting', 'a', '1');
  const previous = definitions;
  ({ definitions } = new Store().state);
  definitions.restore(['setting', 'a', '2']);
  definitions.replace(previous);
  definitions.delete('setting', 'a');
  remove();
  definitions.set('setting', 'a', '3');
  assert.deepEqual(heard, ['1', '2', undefined]);
});
