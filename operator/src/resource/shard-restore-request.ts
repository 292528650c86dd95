/**
 * The value of the annotation `paxoskv.dev/restore-shard`: the token from the status, followed by options, as
 * in `5be1c07d31f2,time=2026-11-21T16:53:00Z`.
 */

/** The limit of the field in the status. All options together need less than half of it. */
export const SHARD_RESTORE_CHARACTERS_MAX = 512;

const OPTIONS = {
  time: {
    form: /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d{1,9})?(?:Z|[+-]\d\d:\d\d)$/,
    must: 'must be a date and time with a time zone, such as 2026-11-21T16:53:00Z',
  },
  clock: { form: /^(?:archiver|cluster)$/, must: 'must be archiver or cluster' },
  backup: { form: /^\w[-\w.:]{0,127}$/, must: 'must be the name of a backup of this shard' },
  cluster: { form: /^[\da-f]{32}$/, must: 'must be the id of a cluster: 32 hexadecimal digits' },
} as const;

type OptionName = keyof typeof OPTIONS;

/** They have the meanings of the options of `paxosctl restore`. */
export type ShardRestoreOptions = Readonly<Partial<Record<OptionName, string | undefined>>>;

export function shardRestoreRequest(token: string, options: ShardRestoreOptions): string {
  const given = Object.entries(options).filter(([, value]) => value !== undefined);
  return [token, ...given.map(([name, value]) => `${name}=${value}`)].join();
}

export function tokenOf(request: string): string {
  return request.split(',')[0]?.trim() ?? '';
}

/** Returns the options of a request, or why it is invalid. */
export function parseShardRestore(request: string): ShardRestoreOptions | string {
  if (request.length > SHARD_RESTORE_CHARACTERS_MAX)
    return `the request must have at most ${SHARD_RESTORE_CHARACTERS_MAX} characters`;
  const options: Partial<Record<OptionName, string>> = {};
  for (const part of request.split(',').slice(1)) {
    const [, name = '', value = ''] = /^(\w+)=(.*)$/.exec(part.trim()) ?? [];
    if (!isOption(name))
      return `${JSON.stringify(part)} must have the form NAME=VALUE, with one of the names ${Object.keys(OPTIONS).join(', ')}`;
    if (name in options) return `${name} must be given only once`;
    if (!OPTIONS[name].form.test(value))
      return `${name} is ${JSON.stringify(value)}, but ${OPTIONS[name].must}`;
    options[name] = value;
  }
  return 'time' in options && 'backup' in options ? 'time and backup must not be given together' : options;
}

function isOption(name: string): name is OptionName {
  return Object.hasOwn(OPTIONS, name);
}
