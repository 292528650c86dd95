import type { Done } from './files/files.ts';

/**
 * Turns a callback into a promise, for callers that have nothing else to do meanwhile, such as startup and
 * tests.
 */
export function toPromise<T>(begin: (done: Done<T>) => void): Promise<T> {
  return new Promise((resolve, reject) => {
    begin((error, value) => {
      if (error === undefined) resolve(value);
      else reject(error);
    });
  });
}
