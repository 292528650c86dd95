/**
 * Bundles the replica and the gateway into one file each, with a source map. Such a file starts faster than
 * hundreds of modules, and V8 treats its top-level constants as constants, which it does not do for imports.
 *
 *     node scripts/build-servers.ts DIRECTORY         writes `src/main.js` and the other files into DIRECTORY
 *     node scripts/build-servers.ts DIRECTORY ENTRY   bundles only `node/ENTRY.ts`, as for the simulator
 */
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { build, type Plugin } from 'rolldown';

const SOURCES = path.join(import.meta.dirname, '../node');
/** Each of these is bundled separately, so that no code of a server ends up in a shared file. */
const ENTRIES = [
  'src/main',
  'src/link/liveness/thread-main',
  'src/observe/trace/exported-traces',
  'gateway/main',
  // The launchers need this before they start a server.
  'lib/memory-limit',
];
/** `ws` and `debug` use these packages if they happen to be installed. */
const OPTIONAL_PACKAGES = ['bufferutil', 'utf-8-validate', 'supports-color'];
const PACKAGE_FOLDER = /^.*\/node_modules\/(?:@[^/]+\/)?[^/]+/;

/** OpenTelemetry is optional, so the module that imports it is loaded only if tracing is enabled. */
const OPTIONAL_TRACING: Plugin = {
  name: 'optional-tracing',
  resolveId: {
    filter: { id: /^@opentelemetry\/|^\.\/exported-traces\.ts$/ },
    handler(id, importer) {
      if (id.startsWith('.')) return { id: './observe/trace/exported-traces.js', external: true };
      // `prom-client` always needs its own dependency on the API.
      return importer?.startsWith(SOURCES + path.sep) === true ? { id, external: true } : null;
    },
  },
};

/**
 * An `import` of a module of Node.js evaluates all its exports, also those that are meant to load on demand.
 * For `node:http`, that is the whole implementation of `fetch`, and a tenth of the time to start.
 */
const LAZY_HTTP: Plugin = {
  name: 'lazy-http',
  resolveId: { filter: { id: /^node:http$/ }, handler: () => 'lazy-http.cjs' },
  load: {
    filter: { id: /^lazy-http\.cjs$/ },
    handler: () => "module.exports = process.getBuiltinModule('node:http');",
  },
};

/**
 * V8 assumes that the functions and classes at the top level of a module may be reassigned, so it loads and
 * checks them at each use. Within a function, they are constants. No line moves, so the source map holds.
 */
const FUNCTION_SCOPE: Plugin = {
  name: 'function-scope',
  generateBundle(_options, files) {
    for (const file of Object.values(files)) {
      if (file.type !== 'chunk' || file.exports.length > 0) continue;
      const [, imports, body, rest] = /^((?:\n?import .*)+)([^]*\n)export \{\};([^]*)/.exec(file.code) ?? [];
      if (body === undefined)
        throw new Error(`cannot wrap ${file.fileName}: it must begin with imports and end with "export {}"`);
      file.code = `${imports} await (async function () {${body}})();${rest}`;
    }
  },
};

/** Each file gets the path that its entry has below `node`. */
async function buildServers(directory: string): Promise<void> {
  const modules = await Promise.all(ENTRIES.map((entry) => bundle(entry, directory)));
  const packages = modules
    .flat()
    .filter((file) => !file.startsWith(SOURCES + path.sep))
    .flatMap((file) => PACKAGE_FOLDER.exec(file) ?? []);
  const licences = [...new Set(packages)].toSorted().map(licenceText);
  writeFileSync(path.join(directory, 'THIRD-PARTY-LICENSES.txt'), licences.join('\n\n'));
  cpSync(path.join(SOURCES, 'console'), path.join(directory, 'console'), {
    recursive: true,
    filter: (file) => path.basename(file) !== 'tsconfig.json',
  });
}

/** Returns the paths of the bundled modules. */
async function bundle(entry: string, directory: string): Promise<string[]> {
  const { output } = await build({
    input: path.join(SOURCES, `${entry}.ts`),
    cwd: path.dirname(SOURCES),
    platform: 'node',
    external: OPTIONAL_PACKAGES,
    makeAbsoluteExternalsRelative: false,
    plugins: [OPTIONAL_TRACING, LAZY_HTTP, FUNCTION_SCOPE],
    // Types are removed as Node.js removes them, whether or not `tsconfig.json` is present.
    tsconfig: false,
    transform: { typescript: { onlyRemoveTypeImports: true } },
    // A missing package would otherwise be only a warning.
    onLog: (level, log, handle) => handle(log.code === 'UNRESOLVED_IMPORT' ? 'error' : level, log),
    output: {
      file: path.resolve(directory, `${entry}.js`),
      // Errors take their names from their classes.
      keepNames: true,
      // V8 keeps the text in memory, with two bytes per character unless all of it is ASCII.
      comments: false,
      minify: { compress: false, mangle: false, codegen: { removeWhitespace: false, asciiOnly: true } },
      sourcemap: true,
      sourcemapExcludeSources: true,
    },
  });
  return output[0].moduleIds;
}

function licenceText(folder: string): string {
  const read = (file: string): string => readFileSync(path.join(folder, file), 'utf8').trim();
  const { name, version } = JSON.parse(read('package.json')) as { name: string; version: string };
  const files = readdirSync(folder).filter((file) => /^(?:licen[cs]e|notice)/i.test(file));
  if (files.length === 0) throw new Error(`cannot bundle ${name}, because ${folder} has no licence file`);
  return `===== ${name} ${version} =====\n\n${files.map(read).join('\n\n')}\n`;
}

if (import.meta.main) {
  const [directory, entry] = process.argv.slice(2);
  if (directory === undefined) throw new Error('expected the directory for the output');
  await (entry === undefined ? buildServers(directory) : bundle(entry, directory));
}
