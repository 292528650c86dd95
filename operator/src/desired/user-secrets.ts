/** The Secrets of the users in the spec. */
import type { V1Secret } from '@kubernetes/client-node';
import { bindingSecret } from './auth-secret.ts';
import type { DesiredStateInput } from './desired-state-input.ts';
import { USER_LABEL } from './labels.ts';
import { ownUserSecretName } from './names.ts';
import type { Owned } from './owned-object.ts';

export function userSecret(
  input: Pick<DesiredStateInput, 'metadata' | 'spec' | 'tls'>,
  user: string,
  password: string,
): Owned<V1Secret> {
  const secret = bindingSecret(input, ownUserSecretName(input.metadata.name, user), user, password);
  const labels = { ...secret.metadata.labels, [USER_LABEL]: user };
  return { ...secret, metadata: { ...secret.metadata, labels } };
}

/** Returns only the Secrets that the operator generates. */
export function userSecrets(input: DesiredStateInput): Owned<V1Secret>[] {
  return (input.spec.users ?? []).flatMap(({ name, secretName }) => {
    const password = input.userPasswords.get(name)?.password;
    return secretName === undefined && password !== undefined ? [userSecret(input, name, password)] : [];
  });
}
