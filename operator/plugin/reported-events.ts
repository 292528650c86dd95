/**
 * The log events and fields that a report contains. Each is known to hold neither keys nor values. Anything
 * else is left out, such as the output of scripts and the events of a later release.
 */

const words = (text: string): ReadonlySet<string> => new Set(text.trim().split(/\s+/));

export const REPORTED_EVENTS = words(`
  accept-failed applied apply-interrupted archive-credentials archive-damaged archive-failed archive-gap
  archive-locked archive-recovered archive-shard archive-standby archive-standby-awaited archive-started
  backup-aborted backup-removed backup-unconfirmed backup-verified bad-option bootstrap-waits cannot-listen
  caught-up client-closed client-cut client-opened clients-closed closing-client cluster-ambiguous
  cluster-found cluster-replaced cluster-role command-done connection-closed connection-failed
  connection-moved connections-refused contents-agree contents-checked copy-waits crashed
  data-quota-overridden database-flushed dequeued digests-differ directory-unavailable disk-failed
  disk-handover disk-hung disk-resumed diverged drain-incomplete dropped-for-disk event-dropped file-damaged
  file-read-again file-refused file-repaired files-invalid files-reloaded following founds-cluster
  frame-dropped fresh gateway-expired gateway-refused
  halted high-water-mark histories-differ informer-failed leader-changed
  leader-lost leadership lease-failed lease-lost lines-left-out lingering link-down link-up listed
  listed-again liveness-failed loading log-cut log-level log-synced log-time-agrees log-time-ahead
  log-unreadable lookup-failed mark-failed memory-low memory-resized memory-too-small no-space
  peer-port-failed peer-reached peer-round-trip peer-unreachable pipelines-slowed plaintext-allowed
  pops-dropped pops-requeued possible-copy preallocation-failed primary-changed quarantine-ended quarantined
  read-failed read-round-done received reconcile-failed reconciled refused-access refused-directory
  refused-for-limit refused-link replica-left replica-nearest replica-preferred replica-unusable
  replica-usable replication-resumed replication-stopped replicator-credentials replicator-failed
  replicator-recovered request-done request-refused retention-ended retired retry-refused round-done
  runtime-warning safe-quota-not-enforced script-budget-too-large script-too-large sent sentinel-event shard-displaced
  shard-messages-lost shard-reached shard-slots shard-split shard-unreachable sharding-refusals
  shutting-down snapshot-dropped snapshot-given-up snapshot-installed snapshot-taken split-waiting
  standby-awaited standby-promoted standby-silent standby-stopped started step-logged step-refused stopping
  stranger switchover tls traces-lost traces-variable-refused unavailable upgrade-blocked upgrade-countdown
  upgrade-finished version-held version-not-served writes-refused writes-resumed
`);

export const REPORTED_FIELDS = words(`
  about address ballot before bytes cause client clientName cluster code command commands confirmedBy
  container contentDigest controller database detail door durationMs event first from host keys last leader
  leaderRoundTripMs lease level limit lines logTime message method name namespace nextInMs objects of
  omitted outcome peer percent pod position reads reason records release replica requests resource result
  retryInMs role roundTripMs shard slot slots source state step task time user waitedMs why
`);

/** Release 0.6.0 quotes keys in the messages of these events, or the input of a function that has failed. */
export const QUOTING_EVENTS = words('crashed pops-dropped pops-requeued runtime-warning');
