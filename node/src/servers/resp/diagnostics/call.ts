/** A request, as MONITOR and SLOWLOG show it: without passwords. */

export interface Call {
  /** The command's name in lower case. A subcommand follows after a vertical bar. */
  readonly command: string;
  /** The name as the client spelled it. */
  readonly spelling: string;
  readonly args: readonly string[];
  readonly database: number;
}

export function shownWords({ command, spelling, args }: Call): string[] {
  const shown = shownArguments(command, args);
  return [spelling, ...args.map((arg, index) => (index < shown ? arg : '(redacted)'))];
}

/**
 * A malformed request may hold a password anywhere, so everything from the first possible position is hidden.
 */
function shownArguments(command: string, args: readonly string[]): number {
  if (command === 'auth') return 0;
  if (command === 'hello') return /^\d$/.test(args[0] ?? '') ? (/^auth$/i.test(args[1] ?? '') ? 2 : 1) : 0;
  if (command.startsWith('acl')) return 1;
  if (!command.startsWith('config')) return args.length;
  const secret = args.findIndex((arg) => /pass|auth/i.test(arg));
  return secret < 0 ? args.length : secret + 1;
}
