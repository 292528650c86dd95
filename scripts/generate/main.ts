/** `npm run generate`: rebuilds the generated files, or with `--check` lists those that are stale. */
import { enableCompileCache, registerHooks } from 'node:module';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { EXIT } from '../../node/lib/cli/exit-code.ts';
import { InvalidInput } from '../../node/lib/errors.ts';
import { Draft, ROOT } from './draft.ts';
import { GENERATORS } from './generators.ts';
import { HELP, type Options, parseOptions } from './options.ts';

// Most of the time goes into loading the sources. The tests use the same cache.
enableCompileCache(path.join(ROOT, 'node_modules/.cache/compiled'));

try {
  const options = parseOptions(process.argv.slice(2), process.env);
  if (options.help) console.log(HELP);
  else await run(options);
} catch (error) {
  if (!(error instanceof InvalidInput)) throw error;
  console.error(`${error.message}\n\n${HELP}`);
  process.exitCode = EXIT.usage;
}

async function run(options: Options): Promise<void> {
  const draft = new Draft();
  importSourcesFrom(draft);
  const failures = await runGenerators(draft, options);
  const stale = draft.staleFiles();
  if (!options.check) {
    draft.write(stale);
    for (const file of stale) console.log(`updated: ${file}`);
  } else if (stale.length > 0) {
    for (const file of stale) console.error(`stale: ${file}`);
    const suffix = options.withoutHelm && failures.length === 0 ? ' -- --without-helm' : '';
    failures.push(`To update the stale files, run: npm run generate${suffix}`);
  }
  if (failures.length > 0) {
    console.error(failures.join('\n'));
    process.exitCode = 1;
    return;
  }
  console.log('The generated files are up to date.');
  if (options.withoutHelm) {
    console.log(
      'manifests/operator.yaml was not rendered (--without-helm). Only the digest of its chart was checked.',
    );
  }
}

/** Returns a message for each generator that failed. A failure does not stop the other generators. */
async function runGenerators(draft: Draft, options: Options): Promise<string[]> {
  const failures: string[] = [];
  for (const { name, generate } of GENERATORS) {
    try {
      draft.add(await generate(draft, options));
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      // Generators throw plain errors. Any other kind is a bug in the sources, which the stack locates.
      failures.push(`Cannot generate ${name}: ${error.name === 'Error' ? error.message : error.stack}`);
    }
  }
  return failures;
}

/** Makes later imports see the release number of the draft instead of the one on the disk. */
function importSourcesFrom(draft: Draft): void {
  registerHooks({
    load(url, context, nextLoad) {
      const loaded = nextLoad(url, context);
      if (!url.startsWith('file:')) return loaded;
      const source = draft.generated.get(path.relative(ROOT, fileURLToPath(url)));
      return source === undefined ? loaded : { ...loaded, source };
    },
  });
}
