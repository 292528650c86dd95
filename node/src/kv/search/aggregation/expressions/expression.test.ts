import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorReply } from '../../../../../lib/redis/reply.ts';
import * as fc from '../../../../../lib/testing/fast-check.ts';
import { catchRefusal } from '../../../declaration/argument-reader.ts';
import { Effort, PREPAID } from '../../../work/effort.ts';
import { type Shown, shownOf, type Value } from '../values.ts';
import { momentOf, TIME_SECONDS_MAX, unixSecondsOf } from './calendar.ts';
import { compileExpression } from './expression.ts';
import { FUNCTIONS } from './functions.ts';

const RUNS = {
  numRuns: Number(process.env['PAXOSKV_TEST_RUNS'] ?? 2000),
};

const ROW: Record<string, Value> = {
  n: 7,
  text: 'Hello',
  'a-b': '12',
  place: '1,2',
  long: 'x'.repeat(2 ** 20),
};

function evaluated(source: string): Shown | ErrorReply {
  const names = {
    slotOf: (name: string) => Object.keys(ROW).indexOf(name),
    parameters: new Map([['p', '6.5']]),
  };
  return catchRefusal(() =>
    shownOf(compileExpression(source, names).evaluate(Object.values(ROW), new Effort(PREPAID))),
  );
}

function check(cases: Record<string, Shown | RegExp>): void {
  for (const [source, expected] of Object.entries(cases)) {
    const result = evaluated(source);
    if (expected instanceof RegExp)
      assert.match(result instanceof ErrorReply ? result.message : 'no error', expected);
    else assert.deepEqual(result, expected, source);
  }
}

test('operators have the usual precedence, and a sign belongs to its operand', () => {
  check({
    '1-2-3': '-4',
    '1+2*3^2': '19',
    '2^3^2': '512',
    '-2^2': '4',
    '2^-1': '0.5',
    '8/2*2': '8',
    '7.9%3': '1',
    '-@n%3': '-1',
    '1/0': 'nan',
    '1 || 0 && 0': '1',
    '!@n == 5': '1',
    '!0 && !1': '0',
    '1 + 1 == 2 && (@n < 7 || @n >= 7)': '1',
    '@a\\-b / 4': '3',
    '@n > $p': '1',
  });
});

test('a text is converted only if it is compared with a number', () => {
  check({
    "'10' < '9'": '1',
    "'10' < 9": '0',
    "'7.0' == @n": '1',
    "'a' == 0": '0',
    '@text != "hello"': '1',
    "'a' > 1": /^ERR '>' at offset 4 of the expression needs a number, but got 'a'/,
    "'it\\'s \\n'": "it's \\n",
  });
});

test('a missing property is null, which has no order and makes results null', () => {
  check({
    '@none + 1': null,
    'upper(@none)': null,
    '@none < 1 || @none >= 1 || @none == 0': '0',
    '@none == NULL': '1',
    'exists(@none) + 2 * exists(@n)': '2',
    "case(exists(@none), 'a' * 2, 'other')": 'other',
  });
});

test('integers are shown in full, and other numbers with twelve digits', () => {
  check({
    '1/3': '0.333333333333',
    '0.1 + 0.2': '0.3',
    '1e15': '1000000000000000',
    '1e20': '1e+20',
    '0.0001': '0.0001',
    '-0.000015': '-1.5e-05',
    '1234567890123.5': '1.23456789012e+12',
    '-inf': '-inf',
  });
});

test('the functions on numbers, texts and places', () => {
  check({
    'abs(-2) + ceil(0.2) + floor(1.9) + sqrt(16)': '8',
    'log2(2^29) == 29': '1',
    'log2(10)': '3.32192809489',
    'log(exp(2))': '2',
    "log('a')": 'nan',
    "UPPER('a\xe9z{')": 'A\xe9Z{',
    'lower(@text)': 'hello',
    'substr(@text, 1, -1)': 'ell',
    'substr(@text, -3, 2)': 'll',
    'substr(@text, 9, 2)': '',
    "format('%s-%s%%', 1.5, NULL)": '1.5-(null)%',
    "format('%d', 1)": /only %s and %%/,
    "format('%s')": /an argument for each %s/,
    "split(' a, b;c,, ', ',;')": ['a', 'b', 'c'],
    "contains('aaa', 'aa') + startswith(@text, 'He') + strlen('abc')": '6',
    "to_number('1.50')": '1.5',
    "to_str(10) < '9'": '1',
    "geodistance(@place, '3,4')": '314371.93',
    'geodistance(1, 2, 3, 4) == geodistance(@place, 3, 4)': '1',
    'geodistance(@place, 3, 91)': /two valid places/,
  });
});

test('the functions on times', () => {
  const time = 1_700_000_000;
  check({
    [`timefmt(${time})`]: '2023-11-14T22:13:20Z',
    [`timefmt(${time}, '%c|%x|%r|%U|%W|%j|%q')`]:
      'Tue Nov 14 22:13:20 2023|11/14/23|10:13:20 PM|46|46|318|%q',
    "timefmt(1609459200, '%F is in %G-W%V-%u')": '2021-01-01 is in 2020-W53-5',
    [`format('%s %s %s %s', month(${time}), day(${time}), hour(${time}), minute(${time}))`]:
      '1698796800 1699920000 1699999200 1699999980',
    [`format('%s %s %s', year(${time}), monthofyear(${time}), dayofmonth(${time}))`]: '2023 10 14',
    [`format('%s %s', dayofweek(${time}), dayofyear(${time}))`]: '2 317',
    "parsetime('2023-11-14T23:13:20+01:00', '%FT%T%z')": String(time),
    "parsetime('14 november 23 10:13:20 pm', '%d %B %y %r')": String(time),
    "parsetime('2023-13', '%Y-%m')": null,
    "parsetime('1', '%V')": /a directive that PaxosKV supports, but got '%V'/,
    'day(-5)': null,
  });
});

test('the calendar agrees with that of JavaScript', async () => {
  const property = fc.property(fc.integer({ min: 0, max: TIME_SECONDS_MAX }), (seconds) => {
    const [moment, date] = [momentOf(seconds), new Date(1000 * seconds)];
    assert.deepEqual(
      [moment.year, moment.month, moment.day, moment.weekday, moment.hour, unixSecondsOf(moment)],
      [
        date.getUTCFullYear(),
        date.getUTCMonth(),
        date.getUTCDate(),
        date.getUTCDay(),
        date.getUTCHours(),
        seconds,
      ],
    );
  });
  await fc.assert(property, RUNS);
});

test('a malformed expression is refused with its position', () => {
  check({
    '': /^Syntax error at offset 0: the expression needs a value here, but ends/,
    '1 + * 2': /^Syntax error at offset 4: .* but has '\*'/,
    '(1': /^Syntax error at offset 2: the expression needs '\)'/,
    '1 2': /^Syntax error at offset 2: the expression needs an operator/,
    '@n = 1': /^Syntax error at offset 3/,
    "1 + 'open\\'": /^Syntax error at offset 4: .* closing quote/,
    '1 + price': /^Syntax error at offset 4: 'price' needs an '@'/,
    '2 * constructor(1)': /^Syntax error at offset 4: there is no function 'constructor'/,
    'abs(1, 2)': /^Syntax error at offset 0: .* at most 1, but is 2/,
    $q: /PARAMS has no parameter 'q'/,
    'matched_terms()': /does not support the function matched_terms/,
  });
});

test('depth, length and built texts are limited, but a long chain is not deep', () => {
  for (const opening of ['(', '!', '-', '2^', 'abs(', '1+!'])
    check({ [opening.repeat(5000)]: /at most 128 levels/ });
  check({
    [`${'1+'.repeat(10_000)}1`]: '10001',
    [`${'1+'.repeat(20_000)}1`]: /too many tokens/,
    [`format('${'%s'.repeat(20)}'${', @long'.repeat(20)})`]: /too many bytes in the strings/,
  });
});

test('any sequence of tokens and bytes gives a value, or an error with a position', async () => {
  const pieces = fc.oneof(
    fc.constantFrom(
      ...'( ) , + - * / % ^ ! < <= == != && || 0 1.5 1e308 @n @text @none $p NULL \\ \' " @'.split(' '),
    ),
    fc.constantFrom(...FUNCTIONS.keys()).map((name) => `${name}(`),
    fc.integer({ min: 0, max: 255 }).map((byte) => String.fromCharCode(byte)),
  );
  const operands = fc.constantFrom(
    '0',
    '-1.5',
    'inf',
    '0/0',
    '@text',
    '@place',
    '@none',
    "''",
    "'%s%'",
    "split('1,b')",
  );
  const calls = fc
    .tuple(fc.constantFrom(...FUNCTIONS.keys()), fc.array(operands, { maxLength: 4 }))
    .map(([name, args]) => `${name}(${args.join(',')})`);
  const sources = fc.oneof(
    calls,
    fc.array(pieces, { maxLength: 8 }).map((list) => list.join('')),
  );
  const property = fc.property(sources, (source) => {
    const result = evaluated(source);
    if (result instanceof ErrorReply)
      assert(Number(/at offset (\d+)/.exec(result.message)?.[1]) <= source.length);
  });
  await fc.assert(property, RUNS);
});

test('random arithmetic has the value of its tree', async () => {
  type Tree = readonly [source: string, value: number];
  const { sum } = fc.letrec<Record<'sum' | 'product' | 'operand', Tree>>((tie) => ({
    operand: fc.oneof(
      { maxDepth: 2 },
      fc.integer({ min: -3, max: 3 }).map((number): Tree => [String(number), number]),
      tie('sum').map(([source, value]): Tree => [`(${source})`, value]),
    ),
    product: fc
      .array(tie('operand'), { minLength: 1, maxLength: 2 })
      .map((factors) => factors.reduce((left, right) => [`${left[0]}*${right[0]}`, left[1] * right[1]])),
    sum: fc
      .array(tie('product'), { minLength: 1, maxLength: 3 })
      .map((terms) => terms.reduce((left, right) => [`${left[0]}-${right[0]}`, left[1] - right[1]])),
  }));
  await fc.assert(
    fc.property(sum, ([source, value]) => assert.equal(evaluated(source), String(value))),
    RUNS,
  );
});
