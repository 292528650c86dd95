/** The receiver of a watch's events, such as a server connection or a checker. */
import type { ChangeEvent } from './change-event.ts';
import type { Watch, WatchEnd } from './watch.ts';

export interface Subscriber {
  /**
   * Whether the subscriber accepts more changes. While it does not, changes wait in the hub, up to a limit.
   * When it becomes ready again, it calls `hub.wake` for each of its watches.
   */
  readonly isReady: boolean;
  /**
   * Delivers all events of one revision that match the watch, in order. The revisions of a watch only
   * increase. The subscriber may keep the array and the events, but must not modify them.
   */
  change(watch: Watch, revision: number, events: readonly ChangeEvent[]): void;
  /** Called when the watch has ended. No more events follow. */
  ended(watch: Watch, end: WatchEnd): void;
  /**
   * Called at the end of a turn that delivered something, so that the subscriber can send it in one write.
   */
  flush(): void;
}
