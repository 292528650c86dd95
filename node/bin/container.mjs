/**
 * Process 1 of the image: a replica with defaults for a container. With `--dir` none of them applies, so that
 * no port opens unasked.
 */
import { applyRuntimeSettings } from './replica-runtime.mjs';

applyRuntimeSettings();

const isGiven = (/** @type {string} */ option) => process.argv.some((word) => word.split('=')[0] === option);

if (!isGiven('--dir')) {
  // Not the root of the volume, which may have `lost+found`. Pods use the same directory.
  process.argv.splice(2, 0, '--dir=/data/replica');
  if (!isGiven('--listen-host')) process.argv.splice(2, 0, '--listen-host=0.0.0.0');
}
await import('../../dist/src/main.js');
