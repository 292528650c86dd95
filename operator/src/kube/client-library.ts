/**
 * `KubeConfig` of `@kubernetes/client-node`, without the rest of that library. Even its own module imports
 * the generated clients of all Kubernetes APIs and their HTTP library, which take more memory than everything
 * else in the operator. Only the methods that create such clients use them, so they are replaced while the
 * module loads.
 */
import { registerHooks } from 'node:module';
import type * as Library from '@kubernetes/client-node';

export type KubeConfig = Omit<Library.KubeConfig, 'makeApiClient' | 'applySecurityAuthentication'>;

/** The names that the module imports from each. If a new release imports another name, it fails to load. */
const OMITTED_IMPORTS: ReadonlyMap<string, readonly string[]> = new Map([
  ['./gen/index.js', ['createConfiguration', 'ServerConfiguration']],
  ['undici', ['Agent', 'ProxyAgent']],
]);

const library = await importConfigModule();

export function emptyKubeConfig(): KubeConfig {
  return new library.KubeConfig();
}

async function importConfigModule(): Promise<Pick<typeof Library, 'KubeConfig'>> {
  const url = import.meta.resolve('@kubernetes/client-node/dist/config.js');
  const hooks = registerHooks({
    resolve(specifier, context, nextResolve) {
      const names = context.parentURL === url ? OMITTED_IMPORTS.get(specifier) : undefined;
      return names === undefined
        ? nextResolve(specifier, context)
        : { url: placeholderUrl(names), shortCircuit: true };
    },
  });
  try {
    return await import('@kubernetes/client-node/dist/config.js');
  } finally {
    hooks.deregister();
  }
}

/** A module with functions of these names, which throw. */
function placeholderUrl(names: readonly string[]): string {
  const functions = names.map(
    (name) =>
      `export function ${name}() { throw new Error('The operator does not load ${name} of its Kubernetes library.'); }`,
  );
  return `data:text/javascript,${encodeURIComponent(functions.join('\n'))}`;
}
