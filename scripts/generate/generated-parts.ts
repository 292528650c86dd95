/** Updates the generated parts of a Markdown page whose other text is written by hand. */

/** Replaces the text between the two markers of each part. Throws if a marker is missing. */
export function withGeneratedParts(page: string, parts: Readonly<Record<string, string>>): string {
  let result = page;
  for (const [name, text] of Object.entries(parts)) {
    const opening = `<!-- generated: ${name} (npm run generate) -->`;
    const closing = `<!-- end of generated: ${name} -->`;
    const start = result.indexOf(opening);
    const end = result.indexOf(closing, start);
    if (start < 0 || end < 0) throw new Error(`the page must contain ${opening}, followed by ${closing}`);
    const body = text === '' ? '\n' : `\n\n${text}\n\n`;
    result = result.slice(0, start + opening.length) + body + result.slice(end);
  }
  return result;
}
