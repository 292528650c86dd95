import assert from 'node:assert/strict';
import { test } from 'node:test';
import { InvalidInput } from '../errors.ts';
import { refuseOptionsOfNpm } from './npm-options.ts';

const SPECS = [
  { name: 'replicas', value: 'N', help: '' },
  { name: 'port-base', value: 'PORT', help: '' },
  { name: 'console-writes', help: '' },
  { name: 'no-restart', help: '' },
];

test('options that npm has consumed are refused with the correct command', () => {
  const cases: readonly (readonly [Record<string, string>, string])[] = [
    [{ npm_config_replicas: '5' }, '--replicas=5'],
    [{ npm_config_replicas: 'true' }, '--replicas=N'],
    [
      { npm_config_port_base: '7000', npm_config_console_writes: 'true' },
      '--port-base=7000 --console-writes',
    ],
    [{ npm_config_restart: '' }, '--no-restart'],
  ];
  for (const [variables, options] of cases) {
    assert.throws(
      () => refuseOptionsOfNpm('start', SPECS, { npm_lifecycle_event: 'start', ...variables }),
      (error) => error instanceof InvalidInput && error.message.includes(`: npm start -- ${options}: `),
    );
  }
});

test('settings of npm itself and options of another script are ignored', () => {
  const own = { npm_lifecycle_event: 'start', npm_config_loglevel: 'verbose', npm_config_noproxy: '' };
  refuseOptionsOfNpm('start', SPECS, own);
  refuseOptionsOfNpm('start', SPECS, { npm_lifecycle_event: 'test', npm_config_replicas: '5' });
  refuseOptionsOfNpm('start', SPECS, { npm_config_replicas: '5' });
});

test('every program that npm runs refuses them, and none takes a setting of npm for one', () => {
  const given = { npm_lifecycle_event: 'paxosctl', npm_config_port_base: 'true' };
  assert.throws(
    () => refuseOptionsOfNpm('paxosctl', SPECS, given, 'COMMAND '),
    /npm run paxosctl must have -- .*: npm run paxosctl -- COMMAND --port-base=PORT: /,
  );
  const ours = ['prefix', 'yes', 'force', 'only'].map((name) => ({ name, help: '' }));
  const theirs = { npm_config_prefix: '/usr', npm_config_yes: 'true', npm_config_only: 'prod' };
  refuseOptionsOfNpm('paxosctl', ours, { npm_lifecycle_event: 'paxosctl', ...theirs });
});
