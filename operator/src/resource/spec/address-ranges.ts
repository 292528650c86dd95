/**
 * Ranges of IP addresses. Since version 1.36, Kubernetes refuses one such as 192.0.2.7/24, which could mean an
 * address or its network. The API server refuses it in a PaxosCluster too, unless its list is stored and unchanged.
 * The parser reads a stored one as the network, which is what it has always meant.
 */
import { type Description, type Rule, text } from '../schema/description.ts';

/** The longest IPv6 range. */
const CIDR_CHARACTERS_MAX = 43;

/** A rough check. The API server validates ranges completely. */
const CIDR =
  /^([0-9]{1,3}([.][0-9]{1,3}){3}[/]([0-9]|[12][0-9]|3[0-2])|[0-9a-f:.]*:[0-9a-f:.]*[/][0-9]{1,3})$/;

export function cidr(meaning: string): Description<string> {
  return text(meaning, {
    charactersMax: CIDR_CHARACTERS_MAX,
    normalized: networkOf,
    rules: [
      {
        cel: 'isCIDR(self)',
        holds: (value) => CIDR.test(value),
        must: 'must be a CIDR range, such as 10.0.0.0/8 or fd00::/8',
      },
    ],
  });
}

/**
 * Returns a CEL expression. A malformed range is left to the rule of `cidr`. It uses `in`, because Kubernetes
 * 1.31 finds no bound for the cost of `==` between ranges.
 */
export function isUnambiguous(range: string): string {
  return `(!isCIDR(${range}) || cidr(${range}) in [cidr(${range}).masked()])`;
}

/** A rule for a list, since only that has an old value. `isValid` is a CEL expression about its item `each`. */
export function unambiguousRanges(isValid: string): Rule<readonly unknown[]> {
  return {
    cel: `self.all(each, ${isValid}) || (oldSelf.hasValue() && oldSelf.value() == self)`,
    optionalOldSelf: true,
    holds: () => true,
    must: 'must not have a range with bits set beyond its prefix, which Kubernetes refuses: instead of 192.0.2.7/24, write 192.0.2.0/24 or 192.0.2.7/32',
  };
}

/** Clears the bits beyond the prefix. A text that has none, or that is no range, stays as it is. */
function networkOf(range: string): string {
  if (!CIDR.test(range)) return range;
  const [address = '', prefix = ''] = range.split('/');
  const isVersion6 = address.includes(':');
  const [parts, partBits] = isVersion6 ? [groupsOf(address), 16] : [address.split('.').map(Number), 8];
  const masked = parts.map((part, index) => {
    const clearedBits = Math.min(partBits, Math.max(0, (index + 1) * partBits - Number(prefix)));
    return (part >> clearedBits) << clearedBits;
  });
  if (masked.every((part, index) => part === parts[index])) return range;
  return `${isVersion6 ? shortened(masked.map((group) => group.toString(16)).join(':')) : masked.join('.')}/${prefix}`;
}

/** The eight groups of an IPv6 address, or none if it is malformed. */
function groupsOf(address: string): number[] {
  const halves = shortened(address)?.split('::');
  if (halves === undefined) return [];
  const [head = [], tail = []] = halves.map((half) => half.split(':').filter((group) => group !== ''));
  const zeros = Array.from({ length: 8 - head.length - tail.length }, () => '0');
  return [...head, ...zeros, ...tail].map((group) => Number.parseInt(group, 16));
}

/** The canonical form of an IPv6 address, which has no dotted part. */
function shortened(address: string): string | undefined {
  return URL.parse(`http://[${address}]`)?.hostname.slice(1, -1);
}
