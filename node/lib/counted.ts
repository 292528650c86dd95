/** Amounts in messages, such as `1 key` and `3000 keys`. */
export function counted(amount: number, noun: string): string {
  return `${amount} ${noun}${amount === 1 ? '' : 's'}`;
}
