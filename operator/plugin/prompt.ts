/** The interactive prompt of `cli`. Its history stays in memory, since commands hold data and passwords. */
import { createInterface } from 'node:readline';
import { EXIT } from '../../node/lib/cli/exit-code.ts';
import { CommandFailure } from '../../node/lib/cli/failure.ts';
import type { Output } from '../../node/lib/cli/output.ts';
import { asFailure } from './kubectl.ts';
import { bytesOf, type Session, wordsOf } from './redis-session.ts';
import { raw } from './reply-text.ts';

const HISTORY_LINES = 1_000;
const HELP = 'Tab completes commands, "help COMMAND" describes one, Ctrl-C interrupts one, Ctrl-D exits.';

export async function prompt(
  name: string,
  connect: (database?: number) => Promise<Session>,
  output: Output,
): Promise<void> {
  let session = await connect();
  const listed = await session.ask(['COMMAND', 'LIST']);
  const commands =
    'items' in listed ? listed.items.map((item) => raw(item).replace('|', ' ')).toSorted() : [];
  const lines = createInterface({
    input: process.stdin,
    output: process.stderr,
    historySize: HISTORY_LINES,
    prompt: promptText(name, session),
    completer: (typed: string) => [completions(commands, typed), typed],
  });
  const state = { isBusy: false, isClosed: false };
  lines.once('close', () => (state.isClosed = true));
  lines.on('SIGINT', () => {
    if (state.isBusy) session.close();
    else if (lines.line === '') lines.close();
    else for (const key of ['e', 'u']) lines.write(null, { ctrl: true, name: key });
  });
  output.note(`Connected to ${session.pod}. ${HELP}`);
  lines.prompt();
  try {
    for await (const line of lines) {
      if (/^\s*(?:quit|exit)\s*$/i.test(line)) break;
      state.isBusy = true;
      if (!(await runLine(line, session, output))) {
        // The rest of a pasted transaction would run outside of it.
        if (session.inTransaction)
          throw new CommandFailure(EXIT.unreachable, 'the transaction was discarded');
        session.close();
        session = await connect(session.database);
        output.note(
          `Connected to ${session.pod} again, in database ${session.database}. WATCH, AUTH and other connection state have been reset.`,
        );
      }
      state.isBusy = false;
      lines.setPrompt(promptText(name, session));
      if (!state.isClosed) lines.prompt();
    }
  } finally {
    lines.close();
    session.close();
  }
}

function promptText(name: string, { database, inTransaction }: Session): string {
  return `${name}${database === 0 ? '' : `[${database}]`}${inTransaction ? '(TX)' : ''}> `;
}

/** Returns false if the connection was closed. */
async function runLine(line: string, session: Session, output: Output): Promise<boolean> {
  try {
    const [first, ...rest] = wordsOf(bytesOf(line));
    if (first === undefined) return true;
    if (first.toLowerCase() !== 'help') await session.run([first, ...rest], output);
    else if (rest.length === 0 || session.inTransaction) output.note(HELP);
    else await session.run(['COMMAND', 'DOCS', rest.join('|')], output);
    return true;
  } catch (error) {
    output.printError(`${asFailure(error).message}\n`);
    return session.isOpen;
  }
}

/** Completions use the letter case that the user started typing in. */
function completions(commands: readonly string[], typed: string): string[] {
  const lower = typed.toLowerCase();
  return commands
    .filter((command) => command.startsWith(lower))
    .map((command) => typed + (typed === lower ? command : command.toUpperCase()).slice(typed.length));
}
