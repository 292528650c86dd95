/** The kubectl commands that the status and events suggest. */
import { suggestedCommand, withScope } from '../../../node/lib/suggested-command.ts';

/** A command of `kubectlCommand`, up to its namespace. */
const UP_TO_NAMESPACE = /\bkubectl [^"\n]*? --namespace=[-a-z\d]+/g;

/** Another namespace may have a cluster with the same name. */
export function kubectlCommand(
  { namespace }: { readonly namespace?: string | undefined },
  ...words: string[]
): string {
  return suggestedCommand(['kubectl', ...words], namespace === undefined ? [] : [`--namespace=${namespace}`]);
}

/** The operator does not know the context through which a person reaches it, but the plugin does. */
export function withContext(message: string, options: readonly string[]): string {
  return withScope(message, UP_TO_NAMESPACE, options);
}
