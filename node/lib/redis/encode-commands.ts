/**
 * Encodes commands as a client sends them: as arrays of bulk strings, with one byte per character (latin1).
 */
export function encodeCommands(commands: readonly (readonly string[])[]): string {
  let text = '';
  for (const words of commands) {
    text += `*${words.length}\r\n`;
    for (const word of words) text += `$${word.length}\r\n${word}\r\n`;
  }
  return text;
}
