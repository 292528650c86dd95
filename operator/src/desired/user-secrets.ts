/** The Secrets of the users in the spec. */
import type { V1Secret } from '@kubernetes/client-node';
import type { UserSpec } from '../resource/spec/users.ts';
import { passwordSecret } from './auth-secret.ts';
import { boundRoute, connectionEntries, type ConnectionInput, secretOf } from './connection-entries.ts';
import type { DesiredStateInput } from './desired-state-input.ts';
import { BOUND_USER_LABEL, USER_LABEL } from './labels.ts';
import { ownUserSecretName, userBindingName } from './names.ts';
import type { Owned } from './owned-object.ts';
import { bindingMetadata } from './service-binding.ts';

export function userSecret(
  input: ConnectionInput,
  { name, database }: UserSpec,
  password: string,
): Owned<V1Secret> {
  const secret = passwordSecret(input, ownUserSecretName(input.metadata.name, name), {
    username: name,
    password,
    database,
  });
  const labels = { ...secret.metadata.labels, [USER_LABEL]: name };
  return { ...secret, metadata: { ...secret.metadata, labels } };
}

/** Returns only the Secrets that the operator generates. */
export function userSecrets(input: DesiredStateInput): Owned<V1Secret>[] {
  return (input.spec.users ?? []).flatMap((user) => {
    const password = input.userPasswords.get(user.name)?.password;
    return user.secretName === undefined && password !== undefined ? [userSecret(input, user, password)] : [];
  });
}

/** Unlike the Secret in which the password is set, a binding holds one password, which works. */
export function userBindings(input: DesiredStateInput): Owned<V1Secret>[] {
  return (input.spec.users ?? []).flatMap(({ name, database, binding: additions }) => {
    const binding = input.userBindings?.get(name);
    if (binding?.password === undefined) return [];
    const metadata = bindingMetadata(input, userBindingName(input.metadata.name, name), binding, {
      labels: { ...additions?.labels, [BOUND_USER_LABEL]: name },
      annotations: additions?.annotations ?? {},
    });
    const login = { username: name, password: binding.password, database };
    return [secretOf(metadata, connectionEntries(boundRoute(input), login))];
  });
}
