/** Keeps passwords out of MONITOR and SLOWLOG. */

const REDACTED = '(redacted)';

/** `command` in lower case, a subcommand behind a bar. A malformed request may hold a password anywhere, so little of it is left. */
export function withoutSecrets(command: string, args: readonly string[]): readonly string[] {
  const shown = shownArguments(command, args);
  return shown >= args.length ? args : args.map((arg, index) => (index < shown ? arg : REDACTED));
}

function shownArguments(command: string, args: readonly string[]): number {
  if (command === 'auth') return 0;
  if (command === 'hello') return /^\d$/.test(args[0] ?? '') ? (/^auth$/i.test(args[1] ?? '') ? 2 : 1) : 0;
  if (command.startsWith('acl')) return 1;
  if (command !== 'config|set') return args.length;
  const secret = args.findIndex((arg) => /pass|auth/i.test(arg));
  return secret < 0 ? args.length : secret + 1;
}
