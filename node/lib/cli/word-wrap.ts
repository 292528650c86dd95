/** Wraps each line of `text` at spaces. A word that is longer than the limit gets a line of its own. */
export function wordWrap(text: string, columnsMax: number): string {
  return text
    .split('\n')
    .map((paragraph) => {
      const lines: string[] = [];
      for (const word of paragraph.split(' ')) {
        const line = lines.at(-1);
        if (line === undefined || line.length + 1 + word.length > columnsMax) lines.push(word);
        else lines[lines.length - 1] = `${line} ${word}`;
      }
      return lines.join('\n');
    })
    .join('\n');
}
