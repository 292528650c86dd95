import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeReply } from '../../../servers/resp/wire/encoder.ts';
import { ReplyStream } from '../../../servers/resp/wire/reply-stream.ts';
import { PausedRead } from '../../execution/paused-command.ts';
import { commandByName } from '../../execution/registry.ts';
import { aggregatedRows, errorText } from '../../testing/aggregations.ts';
import { Caller } from '../../testing/caller.ts';
import { searchResults } from '../../testing/searches.ts';

const vector = (component: number): string => Buffer.from(Float32Array.of(component).buffer).latin1Slice();

function shop(): Caller {
  const caller = new Caller();
  caller.call('FT.CREATE idx SCHEMA kind TAG price NUMERIC name TEXT SORTABLE');
  caller.call('HSET a kind tea price 10 name Sencha stock 4');
  caller.call('HSET b kind tea price 3.0 name assam');
  caller.call('HSET c kind mug price 9 name Blue stock 1');
  caller.call('HSET d kind tea price 8 name chai');
  caller.call('HSET e name other');
  return caller;
}

function rows(caller: Caller, request: string): string[] {
  return aggregatedRows(caller.call(`FT.AGGREGATE idx ${request}`)).map((row) =>
    Object.entries(row)
      .map(([name, value]) => `${name}=${JSON.stringify(value).replaceAll(/["\\]/g, '')}`)
      .join(' '),
  );
}

test('rows have the loaded and computed properties, in the order of their documents', () => {
  const caller = shop();
  assert.deepEqual(rows(caller, '@price:[0,9] LOAD 4 @__key stock AS left APPLY @price*2 AS double'), [
    '__key=b price=3.0 double=6',
    '__key=c left=1 price=9 double=18',
    '__key=d price=8 double=16',
  ]);
  assert.deepEqual(rows(caller, '* LOAD * FILTER @stock>1 APPLY @price+1 AS price'), [
    'stock=4 price=11 kind=tea name=Sencha',
  ]);
  assert.deepEqual(rows(caller, '@kind:{mug}'), ['']);
});

test('each reducer summarizes the rows of its group', () => {
  const caller = shop();
  const cases = {
    'COUNT 0': ['3', '1', '1'],
    'SUM 1 @price': ['21', '9', '0'],
    'AVG 1 price': ['7', '9', '0'],
    'MIN 1 @price': ['3', '9', '0'],
    'MAX 1 @price': ['10', '9', '0'],
    'STDDEV 1 @price': ['3.60555127546', '0', '0'],
    'QUANTILE 2 @price 0.5': ['8', '9', '0'],
    'QUANTILE 2 @price 0': ['3', '9', '0'],
    'COUNT_DISTINCT 1 @kind': ['1', '1', '0'],
    'COUNT_DISTINCTISH 1 @name': ['3', '1', '1'],
    'TOLIST 1 @__key': [['a', 'b', 'd'], ['c'], ['e']],
    'TOLIST 1 @kind': [['tea'], ['mug'], []],
    'FIRST_VALUE 1 @price': ['10', '9', null],
    'FIRST_VALUE 3 @name BY @price': ['assam', 'Blue', 'other'],
    'FIRST_VALUE 4 @price BY @__key DESC': ['8', '9', null],
    'RANDOM_SAMPLE 2 @__key 5': [['a', 'b', 'd'], ['c'], ['e']],
  };
  for (const [reducer, results] of Object.entries(cases))
    assert.deepEqual(
      aggregatedRows(caller.call(`FT.AGGREGATE idx * GROUPBY 1 @kind REDUCE ${reducer} AS result`)),
      ['tea', 'mug', null].map((kind, group) => ({ kind, result: results[group] })),
      reducer,
    );
  assert.deepEqual(rows(caller, '* GROUPBY 0 REDUCE MAX 1 @price'), ['__generated_aliasmaxprice=10']);
  assert.deepEqual(rows(caller, 'absent GROUPBY 0 REDUCE COUNT 0'), []);
});

test('a sample follows from the random number of the command, and can have any value', () => {
  const caller = shop();
  const sample = (random: number): string | undefined => {
    caller.random = random;
    return rows(caller, '* GROUPBY 0 REDUCE RANDOM_SAMPLE 2 @__key 1 AS key')[0];
  };
  const samples = Array.from({ length: 50 }, (_, step) => sample(step / 51));
  assert.equal(new Set(samples).size, 5);
  assert.equal(sample(7 / 51), samples[7]);
});

test('a row belongs to a group for each combination of the items of its lists', () => {
  const request = "@kind:{tea} APPLY split('x,y') AS p APPLY split(@name,'h') AS q GROUPBY 2 @p @q";
  assert.deepEqual(rows(shop(), `${request} GROUPBY 1 @p REDUCE TOLIST 1 q AS parts`), [
    'p=x parts=[Senc,a,assam,c,ai]',
    'p=y parts=[Senc,a,assam,c,ai]',
  ]);
});

test('sorting puts missing values last, and forms one step with LIMIT', () => {
  const caller = shop();
  assert.deepEqual(rows(caller, '* SORTBY 1 @price'), ['price=3.0', 'price=8', 'price=9', 'price=10', '']);
  assert.deepEqual(rows(caller, '* SORTBY 4 @kind DESC @price ASC MAX 2'), [
    'kind=tea price=3.0',
    'kind=tea price=8',
  ]);
  assert.deepEqual(rows(caller, '* LIMIT 1 2 SORTBY 1 @name'), ['name=Blue', 'name=chai']);
  assert.deepEqual(searchResults(caller.call('FT.AGGREGATE idx * GROUPBY 1 @kind LIMIT 0 0')), [3]);
  for (let index = 0; index < 20; index += 1) caller.call(`HSET more${index} price ${index}`);
  assert.equal(rows(caller, '* SORTBY 1 @price').length, 10);
  assert.equal(rows(caller, '*').length, 25);
});

test('a path loads its first match, and from dialect 3 on shows all of them', () => {
  const caller = new Caller();
  caller.call('FT.CREATE idx ON JSON SCHEMA $.sizes[*] AS size NUMERIC');
  caller.call('JSON.SET a $ {"sizes":[1.5,2],"on":true,"id":9007199254740993}');
  assert.deepEqual(rows(caller, '* LOAD 7 $.on $.sizes $.id AS id $.none size'), [
    '$.on=1 $.sizes=[1.5,2] id=9007199254740993 size=1.5',
  ]);
  assert.deepEqual(rows(caller, '* APPLY @size*2 AS double DIALECT 3'), ['size=[1.5,2] double=3']);
  assert.deepEqual(rows(caller, '* LOAD *'), ['$={sizes:[1.5,2],on:true,id:9007199254740993}']);
});

test('distances and scores are properties', () => {
  const caller = new Caller();
  caller.call('FT.CREATE idx SCHEMA route TAG v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2');
  for (const [at, route] of ['far', 'near', 'near'].entries())
    caller.words('HSET', `k${at}`, 'route', route, 'v', vector(3 - at));
  const found = (query: string, steps: string) =>
    aggregatedRows(
      caller.words(
        'FT.AGGREGATE',
        'idx',
        query,
        ...steps.split(' '),
        'PARAMS',
        '2',
        'q',
        vector(0),
        'DIALECT',
        '2',
      ),
    );
  assert.deepEqual(found('*=>[KNN 2 @v $q AS d]', 'LOAD 2 d __key'), [
    { d: '1', __key: 'k2' },
    { d: '4', __key: 'k1' },
  ]);
  const range = '@v:[VECTOR_RANGE 9 $q]=>{$YIELD_DISTANCE_AS: d}';
  assert.deepEqual(found(range, 'GROUPBY 1 @route REDUCE AVG 1 d AS mean SORTBY 1 @mean'), [
    { route: 'near', mean: '2.5' },
    { route: 'far', mean: '9' },
  ]);
  assert.deepEqual(found('*', 'ADDSCORES GROUPBY 0 REDUCE SUM 1 @__score AS sum'), [{ sum: '3' }]);
});

test('errors name the step and the rule', () => {
  const caller = shop();
  const cases = {
    'APPLY 1+@stock AS x':
      /^Property `stock` not loaded nor in schema, but used in the expression at offset 2/,
    'GROUPBY 1 @kind SORTBY 1 @price': /^Property `price` not loaded nor in pipeline/,
    'GROUPBY 1 @kind LOAD 1 price': /LOAD must come before GROUPBY/,
    'GROUPBY 1 kind': /a property of GROUPBY must be a name after an '@', but is 'kind'/,
    'GROUPBY 1 @kind REDUCE COUNT 0 AS kind': /^Property `kind` specified more than once/,
    'GROUPBY 0 REDUCE MEDIAN 0': /no reducer 'MEDIAN'/,
    'GROUPBY 0 REDUCE SUM 0': /the reducer SUM needs a value/,
    'GROUPBY 0 REDUCE QUANTILE 2 @price 2': /the share of QUANTILE must be a number from 0 to 1/,
    'GROUPBY 0 REDUCE HLL 1 @kind': /does not support the reducer HLL/,
    'APPLY @name*2 AS x': /needs a number, but got 'Sencha'/,
    WITHSCHEMA: /does not support WITHSCHEMA in FT.AGGREGATE/,
    NOCONTENT: /has no option 'NOCONTENT'/,
    [`${'FILTER 1 '.repeat(257)}VERBATIM`]: /too many steps/,
  };
  for (const [steps, error] of Object.entries(cases))
    assert.match(errorText(caller.call(`FT.AGGREGATE idx * ${steps}`)), error);
  assert.match(errorText(caller.call('FT.AGGREGATE none *')), /^none: no such index/);
});

test('a product of lists, or a text that doubles, ends with the error of a limit', () => {
  const caller = shop();
  const list = `split('${Array.from({ length: 1000 }, (_, item) => item).join(',')}')`;
  const product = `FT.AGGREGATE idx * APPLY ${list} AS x APPLY @x AS y APPLY @x AS z GROUPBY 3 @x @y @z`;
  assert.match(errorText(caller.call(product)), /exceeds the memory budget/);
  const doubling = "APPLY format('%s%s',@name,@name) AS name ".repeat(40);
  assert.match(
    errorText(caller.call(`FT.AGGREGATE idx * ${doubling}LIMIT 0 0`)),
    /too many bytes|memory budget/,
  );
  assert.match(errorText(caller.setWorkBudget(1_000_000).call(product)), /the work exceeds the budget/);
});

for (const protocol of [2, 3] as const) {
  test(`an aggregation in steps returns the documents of its start in RESP${protocol}`, () => {
    const caller = new Caller();
    const note = '.'.repeat(700);
    caller.call('FT.CREATE idx SCHEMA size NUMERIC');
    for (let size = 0; size < 400; size += 1) caller.call(`HSET k${size} size ${size} note ${note}`);
    const args = 'idx * LOAD * SORTBY 1 @size MAX 1000'.split(' ');
    const whole = caller.words('FT.AGGREGATE', ...args);
    assert.deepEqual(
      aggregatedRows(whole),
      Array.from({ length: 400 }, (_, size) => ({ size: `${size}`, note })),
    );
    const read = caller.store.executor.beginRead(commandByName('FT.AGGREGATE')?.code ?? 0, args, caller);
    assert(read instanceof PausedRead);
    const stream = new ReplyStream(read, protocol);
    const changes = ['HSET k399 size -1', 'DEL k398', 'HSET k397 note new', 'FT.DROPINDEX idx', 'FLUSHALL'];
    let text = '';
    while (!stream.isDone) {
      caller.call(changes.shift() ?? 'DBSIZE');
      while (caller.store.reclaimer.reclaim());
      text += stream.take(8_192);
    }
    assert.deepEqual(changes, []);
    assert.equal(text, encodeReply(whole, protocol));
  });
}

test('both protocols have the replies of Redis', () => {
  const reply = shop().call('FT.AGGREGATE idx @kind:{mug} LOAD 1 price');
  const [inResp2, inResp3] = ([2, 3] as const).map((protocol) =>
    encodeReply(reply, protocol).replaceAll('\r\n', ' '),
  );
  assert.equal(inResp2, '*2 :1 *2 $5 price $1 9 ');
  assert.equal(
    inResp3,
    '%5 $10 attributes *0 $13 total_results :1 $6 format +STRING $7 results *1 %2 $16 extra_attributes %1 $5 price $1 9 $6 values *0 $7 warning *0 ',
  );
});

test('the deepest aggregation fits the stack, also in the deepest script', () => {
  const deepest = `${'abs(1+1*'.repeat(128)}0${')'.repeat(128)}`;
  const steps = ['APPLY', deepest, 'AS', 'x', ...'GROUPBY 1 @x '.repeat(255).trim().split(' ')];
  const script = `
    local function descend()
      local isDone, reply = pcall(descend)
      if isDone then return reply end
      return redis.call('FT.AGGREGATE', 'idx', '*', unpack(ARGV))
    end
    return descend()`;
  assert.deepEqual(shop().words('EVAL', script, '0', ...steps), [1, ['x', '128']]);
});
