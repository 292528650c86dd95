/**
 * PID 1 of the image: a replica with defaults for containers. If `--dir` is given, none of these defaults
 * apply, so that no port is opened unexpectedly.
 */
import { applyRuntimeSettings } from './replica-runtime.mjs';

applyRuntimeSettings();

const isGiven = (/** @type {string} */ option) => process.argv.some((word) => word.split('=')[0] === option);

if (!isGiven('--dir')) {
  // Not the root of the volume, which may have `lost+found`. Pods use the same directory.
  process.argv.splice(2, 0, '--dir=/data/replica');
  if (!isGiven('--listen-host')) process.argv.splice(2, 0, '--listen-host=::');
}
await import('../../dist/src/main.js');
