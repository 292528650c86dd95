/**
 * Replaces this process with the command in its arguments, which need not be Node.js. It removes the settings
 * of the allocator that `ReplicaProcess` makes, because the test must see those that the image chooses.
 */
import assert from 'node:assert/strict';

const environment = Object.entries(process.env).filter(([name]) => !name.startsWith('MALLOC_'));
assert(process.execve !== undefined, 'this system can replace a process');
// `env` searches the PATH for the program, which `execve` does not.
process.execve('/usr/bin/env', ['env', ...process.argv.slice(2)], Object.fromEntries(environment));
