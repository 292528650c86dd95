/** Makes text from other programs safe to show: it must not control a terminal or reorder a line. */

/** Matches C0 and C1 controls, DEL, line and paragraph separators, and bidirectional controls. */
const CONTROLS = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu;

export function hasControls(text: string): boolean {
  return text.search(CONTROLS) !== -1;
}

/** The result is one line. The default escapes are those of JSON, so a JSON string keeps its value. */
export function escapeControls(text: string, escape: (character: string) => string = unicodeEscape): string {
  return text.replaceAll(CONTROLS, escape);
}

/** Like `escapeControls`, but keeps line feeds and tabs. */
export function escapeControlsInLines(text: string): string {
  return escapeControls(text, (character) =>
    '\n\t'.includes(character) ? character : unicodeEscape(character),
  );
}

export function unicodeEscape(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}
