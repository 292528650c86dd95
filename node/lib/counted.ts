/** Amounts in messages, such as `1 key` and `3000 keys`. */
export function counted(amount: number, noun: string): string {
  return `${amount} ${inflected(amount, noun)}`;
}

/** Like `counted`, but with thousands separators: `3,000 keys`. */
export function groupedCount(amount: number, noun: string): string {
  return `${amount.toLocaleString('en')} ${inflected(amount, noun)}`;
}

function inflected(amount: number, noun: string): string {
  return amount === 1 ? noun : `${noun}s`;
}
