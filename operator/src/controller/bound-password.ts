/** Chooses the password that the service binding publishes during a password rotation. */
import { PASSWORD_KEY } from '../desired/auth-secret.ts';
import { base64, secretsIn } from '../desired/cluster-secret.ts';
import type { Binding } from '../desired/desired-state-input.ts';
import { CHANGES_AT } from '../desired/service-binding.ts';

/** Kubelets take up to 90 seconds to deliver a changed Secret to the replicas. */
const PASSWORD_DELAY_MS = 120_000;

interface ExistingSecret {
  readonly metadata: { readonly annotations?: Readonly<Record<string, string>> };
  readonly data?: Readonly<Record<string, string>>;
}

/**
 * Returns the first of `passwords` once the replicas have had time to receive it. Until then, keeps the
 * currently bound password if it is still valid.
 */
export function boundPassword(
  passwords: string,
  existing: ExistingSecret | undefined,
  nowMs: number,
): Pick<Binding, 'password' | 'changesAt'> {
  const [first, ...older] = secretsIn(passwords);
  const bound = older.find((each) => each !== first && base64(each) === existing?.data?.[PASSWORD_KEY]);
  const changesAt =
    existing?.metadata.annotations?.[CHANGES_AT] ?? new Date(nowMs + PASSWORD_DELAY_MS).toISOString();
  return bound !== undefined && nowMs < Date.parse(changesAt)
    ? { password: bound, changesAt }
    : { password: first };
}
