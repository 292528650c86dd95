/** Pieces of Lua that work on long strings and large tables. `work-bounds.test.ts` runs them. */
import { numbered, requests } from './work-cases.ts';

const TEXT_BYTES = 64 * 1024;
const ELEMENTS = 1000;

/** The `ARGV` of each script. The elements at its end make `ARGV` itself a large table. */
const NAMED_INPUTS = {
  text: `${'x'.repeat(TEXT_BYTES)}a`,
  other: `${'x'.repeat(TEXT_BYTES)}b`,
  digits: '1'.repeat(TEXT_BYTES),
  spaces: ' '.repeat(TEXT_BYTES),
  breaks: '\n'.repeat(TEXT_BYTES),
};

export const LUA_INPUTS: readonly string[] = [
  ...Object.values(NAMED_INPUTS),
  ...numbered(ELEMENTS, (index) => [`e${index}`]),
];

/** The part of a statement before ` | ` runs only once. */
export function repeatedInLua(statement: string, times = 200): string {
  const [repeated, once = ''] = statement.split(' | ').toReversed();
  return `local ${Object.keys(NAMED_INPUTS).join(', ')} = unpack(ARGV, 1, 5) ${once} for _ = 1, ${times} do ${repeated} end`;
}

/** A script that lists all functions, so that a new one is tested without a change here. */
export const LUA_FUNCTION_NAMES = `
  local names = {}
  for name, value in pairs(_G) do
    if type(value) == 'function' then names[#names + 1] = name end
    if type(value) == 'table' and name ~= '_G' then
      for field, member in pairs(value) do
        if type(member) == 'function' then names[#names + 1] = name .. '.' .. field end
      end
    end
  end
  return names`;

/** Each function is called with each of these. Most calls fail, and the error must be paid for as well. */
export const LUA_ARGUMENTS: readonly string[] = ['text', 'digits, other', 'ARGV'];

export const LUA_CALLS: readonly string[] = requests(`
  local _ = text == other; local _ = text < other; local _ = (text .. other):byte(9); local _ = digits + 1
  local t = {} | t[text], t[other] = 1, 2; pcall(function() return _G[text] end)
  pcall(function() return _G[text .. 1] end); pcall(function() return text + 1 end)
  pcall(error, text, 2); pcall(assert, false, text); select(-1, unpack(ARGV)); for _ in pairs(ARGV) do end
  tonumber(spaces); tonumber(digits, 16); loadstring(spaces); loadstring('return "' .. text .. '"')
  loadstring('', text); loadstring('--' .. text); coroutine.wrap(function(...) end)(unpack(ARGV))

  ('x'):rep(60000):byte(9); text:rep(3):byte(9); (''):rep(1e9); text:sub(2):byte(9); text:byte(1, 4000)
  text:find('y', 1, true); text:find('xxxxy', 1, true); text:find('%d'); text:find(other); text:match('.-y')
  text:match('(x*)%1y'); spaces:match('%b x'); text:match('%f[y]'); ('y'):match('[' .. text .. ']')
  text:gsub('x', 'y'); text:gsub('x', {}); text:gsub('.', string.len); text:gsub('a', other)
  for _ in text:gmatch('.') do end; ('%s'):format(text):byte(9); ('%.5s'):format(text); ('%q'):format(breaks)
  ('%99.99f'):format(1e308); ('%%'):rep(9999):format()

  table.concat(ARGV, ',', 6); table.concat({1, 2, 3}, text):byte(9); table.insert(ARGV, 1, 'v')
  table.remove(ARGV, 1); table.sort({unpack(ARGV, 6)}); table.sort({text, other, text, other})
  table.foreach(ARGV, function() end); table.foreachi(ARGV, function() end)

  cjson.encode(breaks); cjson.encode({[text] = other}); local t = {unpack(ARGV, 6)} | cjson.encode(t)
  local t = {} for i = 1, 500 do t[i] = i / 7 end | cjson.encode(t)
  local json = '"' .. text .. '"' | cjson.decode(json); local json = spaces .. 1 | cjson.decode(json)
  cjson.decode(digits); local json = '"' .. ('\\\\n'):rep(9999) .. '"' | cjson.decode(json)
  local json = '"' .. ('\\\\u00e9'):rep(999) .. '"' | cjson.decode(json)
  local json = '[' .. ('1.5,{},'):rep(999) .. 'null]' | cjson.decode(json)

  local t = {unpack(ARGV, 6)} | cmsgpack.pack(t); cmsgpack.pack(text):byte(9)
  local t = {} for i = 1, 500 do t[i] = i / 7 t[-i] = i * 2^40 end | cmsgpack.pack(t)
  local packed = cmsgpack.pack(text) | cmsgpack.unpack(packed); cmsgpack.unpack_limit(text, 4000)
  local packed = cmsgpack.pack({unpack(ARGV, 6)}) | cmsgpack.unpack(packed)
  local packed = cmsgpack.pack(2^40, 0.1):rep(999) | cmsgpack.unpack(packed)

  struct.pack('c0s', text, other):byte(9); struct.pack(spaces); struct.size(text); struct.unpack('c60000', text)
  pcall(struct.unpack, 's', text); local format = ('i32'):rep(999) | struct.unpack(format, text)
  local format = ('d'):rep(999) | struct.unpack(format, text)
  local format, t = ('i32'):rep(500), {} for i = 1, 500 do t[i] = -i end | struct.pack(format, unpack(t))

  redis.sha1hex(text); redis.log(redis.LOG_WARNING, text, other); redis.error_reply(breaks)
  redis.call('SET', 'k', text); redis.call('SET', 'k', text) | redis.call('GET', 'k'); redis.call('ECHO', text)
  redis.call('EXISTS', unpack(ARGV, 6)); redis.call('RPUSH', 'l', unpack(ARGV, 6)) | redis.call('LRANGE', 'l', 0, -1)
  redis.pcall('SET', 'k', 'v', text); redis.acl_check_cmd('GET', text)
  return ARGV; return {err = breaks}; return {ok = text}; return {map = ARGV}; return {big_number = digits}`);
