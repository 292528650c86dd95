/** Detects that the parent process has exited, because npm forwards no signal when it is killed. */

const POLL_MS = 250;

/** Calls `gone` once, when the current parent has exited. The timer does not keep this process alive. */
export function onParentGone(gone: () => void): void {
  const parent = process.ppid;
  const timer = setInterval(() => {
    if (process.ppid === parent) return;
    clearInterval(timer);
    gone();
  }, POLL_MS).unref();
}
