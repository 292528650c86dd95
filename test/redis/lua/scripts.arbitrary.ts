/** Random scripts, grouped by the part of Lua that they exercise. All of them terminate. */
import * as fc from '../../../node/lib/testing/fast-check.ts';

type Code = fc.Arbitrary<string>;

const words = (list: string): Code => fc.constantFrom(...list.split(' '));
const many = (item: Code, separator: string, maxLength: number): Code =>
  fc.array(item, { maxLength }).map((items) => items.join(separator));
const quoted = (text: Code): Code => text.map(literal);
const between = (min: number, max: number): Code => fc.integer({ min, max }).map(String);

function code(parts: TemplateStringsArray, ...holes: Code[]): Code {
  return fc.tuple(...holes).map((values) => String.raw({ raw: parts }, ...values));
}

export function literal(text: string): string {
  return `"${text.replaceAll(/[^ -~]|["\\]/g, (byte) => `\\${String(byte.charCodeAt(0)).padStart(3, '0')}`)}"`;
}

const small = between(-4, 9);
const number = fc.oneof(
  small,
  fc.double({ noNaN: true, noDefaultInfinity: true }).map(String),
  code`${between(-99_999, 99_999)}/${words('1 2 8 10 64 1000 3')}`,
  code`${words('1 -1')}*2^${words('5 7 8 15 16 31 32 53 62')}+${words('-1 0 1')}`,
  words('1/0 -1/0 1e14 1e15 1e21 0.5 2.5 9.5 250 1e-5 999999.5 100000000000005 tonumber("-0")'),
);
const bytes = many(
  fc.integer({ min: 0, max: 255 }).map((byte) => String.fromCharCode(byte)),
  '',
  8,
);
const text = quoted(many(fc.oneof(words('a a b ab A 1 23 ( ) . - ] % \0 \n \xe9'), fc.constant(' ')), '', 8));
const pattern = quoted(
  many(
    words(
      'a b . . %a %d %s %W %p %z %c %u [ab] [^a] [a-c1] [%d.] []] [a-] * + - ? ( ) () (.) (a*) (.-) %1 %b() %f[%w] ^ $ % [ %.',
    ),
    '',
    5,
  ),
);
const scalar = fc.oneof(number, text, quoted(bytes), words('true false cjson.null'));
const anything = fc.oneof(small, words('nil true "" "a" "2" 1.5 {} {3,1,2} {"a"} type'));
/** With one field at most, since the order of fields differs. */
const data = fc.letrec<{ value: string }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    scalar,
    code`{${many(tie('value'), ',', 4)}}`,
    code`{[${fc.oneof(text, between(-1, 14))}]=${tie('value')}}`,
  ),
})).value;

const variable = words('a b c t.x t[1] m.y');
const { block } = fc.letrec<{ expression: string; list: string; statement: string; block: string }>((tie) => {
  const [value, list, body] = [tie('expression'), tie('list'), tie('block')];
  return {
    expression: fc.oneof(
      { maxDepth: 3 },
      fc.oneof(variable, words('1 2 3 7 "4" m m ... bump()')),
      code`${value} ${words('+ - * .. and or and or == ~= < >=')} ${value}`,
      code`${words('- not')} (${value})`,
      code`${words('note m m:method select')}(1, ${list})`,
      code`(${value})`,
      code`(function(b, ...) return ${list} end)(${list})`,
    ),
    list: fc.oneof(value, code`${value}, ${value}`),
    statement: fc.oneof(
      { maxDepth: 3 },
      code`note(${list})`,
      code`${variable} = ${list}`,
      code`${variable}, ${variable} = ${list}`,
      code`c = c .. ${value}`,
      code`local ${words('a b c a,b c,b,a')} = ${list}`,
      code`note(unpack({${words('x=1 5')}, ${list}}, 1, 4))`,
      code`if ${value} then ${body} elseif ${value} then ${body} else ${body} end`,
      code`for b = ${words('1,2 2,1,-1 1,0 0.1,1,0.7')} do ${body} if ${value} then break end end`,
      code`for b, c in ${words('pairs ipairs')}{5, 6} do later[#later + 1] = function() return b end ${body} end`,
      code`repeat ${body} until note(true, b)`,
      code`note(pcall(function(...) ${body} return ${list} end, 8, 9))`,
    ),
    block: many(tie('statement'), ';\n', 3),
  };
});

const program = code`-- ${words('plain coroutine')}
  local log, later, a, t, m = {}, {}, 1, {5, x = 6}, {}
  local function note(...) log[#log + 1] = {select('#', ...), ...} return ... end
  local function bump() a = #log + 1 return 2, 3 end
  local events = {__index = {y = 3, method = note}, __newindex = note}
  for name in ('add sub mul unm concat call lt'):gmatch'%a+' do
    events['__' .. name] = function(...) note(name, ...) return 5, 6 end
  end
  setmetatable(m, events)
  note(pcall(function(b, c, ...) ${block} return a, b, c end, 2, 3, 4, 5))
  for _, each in ipairs(later) do note(each()) end
  return log, t`;

const TOKENS =
  'a a = = , ; ( ) { } [ ] . : .. ... 1 0x 1e "s" \' [[ ]] [=[ [= -- \n \\ ~ + - not local function end if then else for in do while repeat until return break';
const FUNCTIONS =
  'assert error getmetatable ipairs next rawequal rawget rawset select setmetatable tonumber type unpack xpcall string.byte string.char string.find string.format string.gsub string.len string.rep string.sub table.concat table.foreach table.foreachi table.getn table.insert table.maxn table.remove table.sort math.floor math.max bit.band bit.tohex cjson.encode cjson.decode cmsgpack.pack cmsgpack.unpack struct.size coroutine.create coroutine.status';
const layout = quoted(many(words('< > ! !2 b B h H i I i3 I6 l L T f d x s c2 c0'), '', 4));
const flags = code`%${many(fc.constantFrom('-', '+', ' ', '#', '0'), '', 2)}${words('  1 8 30')}${words('  . .0 .1 .2 .5 .17 .60')}`;

export const SCRIPTS: Readonly<Record<string, Code>> = {
  'statements and expressions': program,
  'syntax errors': code`return loadstring(${quoted(many(words(TOKENS), ' ', 7))})`,
  'bad arguments': code`return ${words(FUNCTIONS)}(${many(anything, ',', 3)})`,
  'numbers as text': fc.oneof(
    code`return tostring(${number})`,
    code`return tonumber(${quoted(many(words('0 1 9 12345678 . e - + 0x f p inf \t'), '', 5))}, ${words('nil nil nil 2 16 36')})`,
  ),
  arithmetic: fc.oneof(
    code`return (${number}) ${words('+ * / % <')} tonumber(${number})`,
    code`return math.${words('floor ceil modf frexp sqrt abs deg rad')}(${number})`,
    code`return math.fmod(${number}, ${number}), math.ldexp(${number}, ${between(-1100, 1100)})`,
    code`return ('%.12g'):format(math.pow(${number}, ${number})):gsub('-nan', 'nan'), 0`,
    code`math.randomseed(${between(-1e9, 1e9)}) return math.random(), math.random(1000), math.random(${small}, ${small})`,
  ),
  formats: fc.oneof(
    code`return ("${flags}${words('d i u o x X c e E f f g g G')}|%%"):format(${number})`,
    code`return ("${flags}${words('s q')}"):format(${fc.oneof(text, quoted(bytes))})`,
  ),
  strings: code`return string.${words('sub byte rep upper lower reverse')}(${fc.oneof(text, quoted(bytes))}, ${small}, ${small})`,
  patterns: fc.oneof(
    code`return string.${words('find match')}(${text}, ${pattern}${words('  ,2 ,-2 ,20 ,1,true')})`,
    code`return string.gsub(${text}, ${pattern}, ${words('"x" "<%0>" "%1%2" "%%" "%" {a=1,b=false} string.upper "",1')})`,
    code`local all = {} for a, b in string.gmatch(${text}, ${pattern}) do all[#all + 1] = {a, b} end return all`,
  ),
  tables: fc.oneof(
    code`local t = {${many(between(0, 99), ',', 30)}} table.sort(t, function(a, b) return a % 5 ${words('< > <=')} b % 5 end) return t`,
    code`local t = {1, 2, 3} ${many(fc.oneof(code`table.insert(t, math.min(${small}, #t) % (#t + 1) + 1, ${small})`, code`table.remove(t, ${small})`), ' ', 9)} return t, #t`,
    code`local t = {${many(words('1 nil'), ',', 9)}} return #t, unpack(t)`,
  ),
  cjson: fc.oneof(
    code`local text = cjson.encode(${data}) return text, cjson.decode(text)`,
    code`return cjson.decode(${quoted(many(words('{ } [ [ ] , : " " "a" {"a": 1 - 0x1 .5 e3 + true null nul inf \\n \\u00e9 \\ud83d \\ude00 \\ \n'), '', 7))})`,
    code`local json = cjson.new() return {json.${words('encode_sparse_array encode_max_depth encode_number_precision encode_invalid_numbers')}(${words('true 1 3 "null" nil false,1,2')})}, json.encode(${data})`,
  ),
  cmsgpack: fc.oneof(
    code`local text = cmsgpack.pack(${data}, ${data}) return text, cmsgpack.${words('unpack unpack_one')}(text)`,
    code`return cmsgpack.unpack(${quoted(bytes)})`,
    code`return cmsgpack.pack(('x'):rep(${words('31 32 255 256 65535 65536')})):sub(1, 6), cmsgpack.pack{('x'):rep(${words('15 16')}):byte(1, -1)}`,
  ),
  struct: fc.oneof(
    code`local layout = ${layout} local text = struct.pack(layout, ${number}, ${number}, ${number}) return text, struct.unpack(layout, text)`,
    code`return struct.size(${layout})`,
  ),
  bit: code`return bit.${words('tobit bnot band bor bxor lshift rshift arshift rol ror bswap tohex')}(${number}, ${between(-40, 40)})`,
};
