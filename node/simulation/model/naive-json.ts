/** JSON documents of the naive store. They are flat objects, and a path is `$` or `$.name`. */
import { ErrorReply, OK, type Reply } from '../../lib/redis/reply.ts';

export const JSON_COMMANDS: ReadonlyMap<number, string> = new Map([
  [700, 'JSON.SET'],
  [702, 'JSON.MERGE'],
  [703, 'JSON.DEL'],
  [706, 'JSON.GET'],
]);

/** `args` exclude the key. Returns the reply, and the text of the document if it was written. */
export function executeOnJson(
  command: string,
  [path = '', value = '']: readonly string[],
  present: string | undefined,
): [Reply, string?] {
  if (command === 'JSON.GET') return [present ?? null];
  const document = JSON.parse(present ?? '{}') as object;
  const changed = (members: object): string => JSON.stringify({ ...document, ...members });
  const name = path.slice('$.'.length);
  if (command === 'JSON.DEL') return name in document ? [1, changed({ [name]: undefined })] : [0];
  if (command === 'JSON.MERGE') return [OK, changed(JSON.parse(value) as object)];
  if (path === '$') return [OK, value];
  if (present === undefined) return [new ErrorReply('ERR new objects must be created at the root')];
  return [OK, changed({ [name]: JSON.parse(value) as unknown })];
}
