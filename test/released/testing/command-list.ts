/** The commands that a release can apply, by their codes in the log. */
import path from 'node:path';
import { recorded } from './recorded.ts';

/** By code: the name, and `read` or `write`. */
export type CommandList = Readonly<Record<string, string>>;

/** Two bytes hold a code. */
const CODES_END = 2 ** 16;

/** Reads the list from the sources below `root`. */
export async function commandListOf(root: string): Promise<CommandList> {
  const registry = path.join(root, 'node/src/kv/execution/registry.ts');
  const { commandByCode } = (await import(registry)) as {
    commandByCode: (code: number) => { readonly name: string; readonly access: string } | undefined;
  };
  const list: Record<string, string> = {};
  for (let code = 0; code < CODES_END; code += 1) {
    const command = commandByCode(code);
    if (command !== undefined) list[code] = `${command.name} ${command.access}`;
  }
  return list;
}

export interface RecordedCommand {
  readonly code: number;
  readonly name: string;
  readonly access: string;
}

export function recordedCommands(release: string): RecordedCommand[] {
  return Object.entries(recorded(release, 'commands.json') as CommandList).map(([code, text]) => {
    const [name = '', access = ''] = text.split(' ');
    return { code: Number(code), name, access };
  });
}
