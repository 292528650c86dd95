/** Runs this program again with another Node.js, so that its caller notices no difference. */
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { isatty } from 'node:tty';

const FORWARDED_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT', 'SIGUSR1', 'SIGUSR2'];
const PARENT_POLL_MS = 200;

/**
 * Replaces this process. Before 22.15, Node.js cannot do that, and stays as the launcher of a child.
 *
 * @param {string} node
 * @param {boolean} endsWithNpm
 */
export function relayTo(node, endsWithNpm) {
  const args = [...process.execArgv, ...process.argv.slice(1)];
  process.execve?.(node, [node, ...args], process.env);

  const env = { ...process.env, PAXOSKV_LAUNCHER_PID: String(process.pid) };
  // A signal to the process group would reach the child twice. It shares the group only to use a terminal.
  const detached = !isInForeground();
  const child = spawn(node, args, { stdio: 'inherit', env, detached });
  for (const signal of FORWARDED_SIGNALS) {
    process.on(signal, () => {
      // A terminal sends Ctrl-C to both processes, and a second one would cut the program's cleanup short.
      if (detached || signal !== 'SIGINT' || !isInForeground()) child.kill(signal);
    });
  }
  // The program watches its parent for this, which is now the launcher instead of npm's shell.
  if (endsWithNpm && process.env.npm_lifecycle_event !== undefined)
    onceParentIsNot(process.ppid, () => child.kill());
  child.on('exit', (code, signal) => {
    // Node.js ignores some signals, such as SIGPIPE. For those, the exit code is that of a shell.
    process.exitCode = code ?? 128 + constants.signals[signal];
    if (signal !== null) process.removeAllListeners(signal).kill(process.pid, signal);
  });
}

/** In the child. SIGKILL cannot be forwarded, and would leave a replica that holds its ports and its data. */
export function endWithLauncher() {
  const launcher = Number(process.env.PAXOSKV_LAUNCHER_PID);
  // The processes that this one starts have another parent.
  delete process.env.PAXOSKV_LAUNCHER_PID;
  onceParentIsNot(launcher, () => process.kill(process.pid, 'SIGKILL'));
}

/** @param {number} parent @param {() => void} act */
function onceParentIsNot(parent, act) {
  const timer = setInterval(() => {
    if (process.ppid === parent) return;
    clearInterval(timer);
    act();
  }, PARENT_POLL_MS).unref();
}

/** Whether this process is in the foreground process group of a terminal. */
function isInForeground() {
  if (process.platform !== 'linux') return [0, 1, 2].some(isatty);
  const stat = readFileSync('/proc/self/stat', 'utf8');
  const [, , group, , , foregroundGroup] = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return group === foregroundGroup;
}
