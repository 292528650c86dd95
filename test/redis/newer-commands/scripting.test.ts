import { compareWith, type Request } from './testing/comparison.ts';

const evaluate = (text: string): Request => ['EVAL', text, '0'];
const inScript = (line: string): Request => [
  'EVAL',
  'return redis.pcall(unpack(ARGV))',
  '0',
  ...line.split(' '),
];

compareWith('Valkey', 'the variable server', [
  evaluate("return {server == redis, server.call('PING'), type(redis.SERVER_NAME)}"),
  evaluate("return server.error_reply('MY error')"),
  [
    'FUNCTION',
    'LOAD',
    'REPLACE',
    "#!lua name=mine\nserver.register_function('put', function(keys) return server.call('SET', keys[1], 1) end)",
  ],
  'FCALL put 1 k',
  'GET k',
]);

compareWith('Redis 8', 'os.clock', [
  evaluate('local names = {} for name in pairs(os) do names[#names + 1] = name end return names'),
  evaluate('local start = os.clock() while os.clock() - start < 0.001 do end return type(start)'),
  evaluate('return os.time()'),
  evaluate('os.clock = nil'),
]);

compareWith('Redis 8', 'MEMORY and blocking commands in scripts', [
  'RPUSH l a b c d',
  'ZADD z 1 a 2 b',
  'XADD s 1 f v',
  'XGROUP CREATE s g 0',
  evaluate("return redis.call('MEMORY', 'USAGE', 'l', 'SAMPLES', 0) > 0"),
  ...['none', '', 'l SAMPLES', 'l SAMPLES -1', 'l SAMPLES x', 'l OTHER 1'].map((rest) =>
    inScript(`MEMORY USAGE ${rest}`.trim()),
  ),
  inScript('MEMORY PURGE'),
  // The second round finds nothing.
  ...[1, 2].flatMap(() =>
    [
      'BLPOP none l 0',
      'BRPOP l 0',
      'BLMOVE l other LEFT RIGHT 0',
      'BRPOPLPUSH l other 0',
      'BZPOPMIN z 0',
      'BZPOPMAX z 0',
      'XREAD BLOCK 0 STREAMS s 0',
      'XREAD BLOCK 0 STREAMS s $',
      'XREADGROUP GROUP g c BLOCK 0 STREAMS s >',
    ].map(inScript),
  ),
  inScript('BLPOP l -1'),
  inScript('BLPOP s 0'),
]);
