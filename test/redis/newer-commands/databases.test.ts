import { compareWith } from './testing/comparison.ts';

const requests = (text: string): string[] => text.split(' | ');
const script = (body: string): string[] => ['EVAL', body, '0'];

compareWith('Valkey', 'numbered databases', [
  ...requests('SELECT 16 | SELECT -1 | SELECT x | SELECT 15'),
  ...requests('SET k fifteen | SELECT 0 | GET k | SET k zero'),
  ...requests('MOVE k 15 | MOVE k 0 | MOVE k 16 | MOVE k x'),
  ...requests('MOVE absent 1 | MOVE k 1 | EXISTS k | SELECT 1'),
  ...requests('COPY k k | COPY k k DB 1 | COPY k k DB 15'),
  ...requests('COPY k k DB 15 REPLACE | COPY k k DB 16 | COPY k c DB 0'),
  ...requests('SWAPDB 0 1 | KEYS * | SWAPDB 0 16 | SWAPDB x 0'),
  ...requests('SWAPDB 1 1 | FLUSHDB | DBSIZE | SELECT 0 | GET k'),
  ...requests('MULTI | SELECT 15 | GET k | SELECT 99 | INCR n | SELECT 2 | SET t 2 | EXEC | GET t'),
  ...requests('MULTI | SELECT 3 | DISCARD | GET t | MULTI | SELECT 2 | EXEC'),
  ...requests('WATCH t | SELECT 3 | SET t 3 | MULTI | GET t | EXEC'),
  ...requests('WATCH t | SWAPDB 2 3 | MULTI | SELECT 4 | EXEC | GET t'),
  script("redis.call('select', 15) return redis.call('get', 'n')"),
  script("return redis.pcall('select', 16)"),
  ...requests('GET t | MEMORY USAGE k | RESET | GET k | FLUSHALL | SELECT 15 | DBSIZE | SELECT 0'),
]);

compareWith('Valkey', 'the ACL rule db=', [
  ...requests('ACL SETUSER x db= | ACL SETUSER x db=a | ACL SETUSER x db=-1 | ACL SETUSER x db=1,'),
  ['ACL', 'SETUSER', 'u', 'reset', 'on', 'nopass', '~*', '&*', '+@all', 'db=2,1,1', '(+select +get ~a db=3)'],
  ...requests('ACL GETUSER nobody | ACL DRYRUN u select 0 | AUTH u any'),
  ...requests('GET b | PING | DBSIZE | KEYS * | SCAN 0'),
  ...requests('RANDOMKEY | PUBLISH a b | WATCH b | FLUSHDB | SELECT 0'),
  ...requests('SELECT 1 | SET b 1 | FLUSHALL | SWAPDB 1 0'),
  ...requests('MOVE b 0 | COPY b c DB 0 | COPY b c DB 2 | MOVE b 2'),
  ...requests('SWAPDB 1 2 | GET c | FLUSHDB | MULTI | SELECT 0 | EXEC | MULTI | SELECT 2 | SET b 2 | EXEC'),
  script("return redis.pcall('select', 0)"),
  script("redis.call('select', 3) return {redis.pcall('get', 'a'), redis.acl_check_cmd('set', 'a', 1)}"),
  ...requests('SELECT 3 | GET a | RESET'),
]);
