/** A table that is updated in place. Each cell has a value and an optional note. */
import { make, Rows, setAttribute, setText } from './elements.js';

/**
 * Adds the table to a panel. The column `State` is a badge with the colour that `toneOf` names.
 * @template Line
 * @param {HTMLElement} panel
 * @param {Record<string, (line: Line) => string[]>} columns
 * @param {(line: Line) => string} toneOf
 * @returns {Rows<Line>}
 */
export function addLiveTable(panel, columns, toneOf) {
  const body = make('tbody');
  const heads = Object.keys(columns).map((column) => make('th', { scope: 'col' }, column));
  panel.append(make('table', {}, make('thead', {}, make('tr', {}, ...heads)), body));
  return new Rows(body, () => {
    const badge = make('span.badge');
    const cells = Object.entries(columns).map(([label, textsOf]) => {
      const [value, note] = [label === 'State' ? badge : make('span'), make('small')];
      return { element: make('td', { 'data-label': label }, value, note), value, note, textsOf };
    });
    return {
      element: make('tr', {}, ...cells.map(({ element }) => element)),
      /** @param {Line} next */
      show(next) {
        setAttribute(badge, 'data-tone', toneOf(next));
        for (const cell of cells) {
          const [value = '–', note = ''] = cell.textsOf(next);
          setText(cell.value, value);
          setText(cell.note, note);
        }
      },
    };
  });
}
