/** Derives the sidebar from the index of the manual, so that the order of the pages is written down once. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import MarkdownIt from 'markdown-it';
import type { DefaultTheme } from 'vitepress';
import { linkOnSite } from './links.ts';
import { DOCS } from './locations.ts';
import { partsOf } from './redirects.ts';

const INDEX = 'README.md';

interface Group {
  readonly heading: string;
  /** The addresses of the pages, each once, with their paths below `docs`. */
  readonly pages: Map<string, string>;
}

/**
 * Each heading of the index becomes a group with the pages that its lists and tables link to. An entry has
 * the title of its page, because the text of a link may be only a part of a sentence.
 */
export function sidebar(): DefaultTheme.SidebarItem[] {
  const tokens = new MarkdownIt().parse(read(INDEX), {});
  const groups: Group[] = [];
  for (const [index, token] of tokens.entries()) {
    if (tokens[index - 1]?.type === 'heading_open') groups.push({ heading: token.content, pages: new Map() });
    // A paragraph outside of lists and tables is at level 1.
    else if (token.level > 1) {
      for (const link of (token.children ?? []).flatMap((child) => child.attrGet('href') ?? [])) {
        const [file] = partsOf(String(link));
        if (!file.endsWith('.md')) continue;
        const { href, isPage } = linkOnSite(INDEX, file);
        if (isPage) groups.at(-1)?.pages.set(href, file);
      }
    }
  }
  return groups
    .filter(({ pages }) => pages.size > 0)
    .map(({ heading, pages }, index) => ({
      text: heading,
      collapsed: index > 0,
      items: Array.from(pages, ([link, file]) => ({ link, text: titleOf(file) })),
    }));
}

function titleOf(file: string): string {
  const title = /^# (.*)$/m.exec(read(file))?.[1];
  if (title === undefined) throw new Error(`docs/${file} has no title.`);
  return title.replaceAll('`', '');
}

function read(file: string): string {
  return readFileSync(path.join(DOCS, file), 'utf8');
}
