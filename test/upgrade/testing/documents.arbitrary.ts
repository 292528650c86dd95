/** Random requests for JSON documents, on keys that search indexes cover. */
import * as fc from '../../../node/lib/testing/fast-check.ts';
import * as json from '../../../node/src/kv/json/testing/documents.arbitrary.ts';
import { type Family, keyArbitrary as key, one, words } from '../../testing/families/family.ts';
import { commandsIn } from './log-commands.ts';

const document = json.document.map((each) => JSON.stringify(each));
const value = json.value.map((each) => JSON.stringify(each));
const path = fc.oneof({ arbitrary: json.path.map(({ text }) => text), weight: 4 }, one('.', '.a', 'b[0]'));
const position = one('0', '1', '-1', '5');

export const DOCUMENTS: Pick<Family, 'requests' | 'prepare'> = {
  prepare: () =>
    commandsIn(`FT.CREATE documents ON JSON SCHEMA $..a AS a TAG $.b AS b NUMERIC $.c AS c TEXT,
      FT.CREATE hashes SCHEMA f TEXT g TAG h NUMERIC, JSON.SET a $ {"a":["a"],"b":1,"c":"b"}, JSON.SET b $ [1,"a",{}]`),
  requests: fc.oneof(
    { arbitrary: words('JSON.SET', key, '$', document), weight: 3 },
    words(one('JSON.SET', 'JSON.MERGE', 'JSON.ARRAPPEND', 'JSON.ARRINDEX'), key, path, value),
    words('JSON.MSET', key, path, value, key, '$', document),
    words(one('JSON.GET', 'JSON.TYPE', 'JSON.RESP', 'JSON.OBJKEYS'), key, path),
    words(one('JSON.OBJLEN', 'JSON.ARRLEN', 'JSON.STRLEN'), key, path),
    words('JSON.MGET', key, key, path),
    words(one('JSON.DEL', 'JSON.FORGET', 'JSON.CLEAR', 'JSON.TOGGLE', 'JSON.ARRPOP'), key, path),
    words(one('JSON.NUMINCRBY', 'JSON.NUMMULTBY', 'JSON.NUMPOWBY'), key, path, one('2', '-0.5', '1e308')),
    words('JSON.STRAPPEND', key, path, '" a"'),
    words('JSON.ARRINSERT', key, path, position, value),
    words('JSON.ARRTRIM', key, path, position, position),
    words('FT.SEARCH', one('documents', 'hashes'), one('*', '@a:{a}', '-@b:[0 1]', 'b | text'), 'WITHSCORES'),
    words('FT.INFO', one('documents', 'hashes')),
  ),
};
