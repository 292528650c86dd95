/** Splits a list of addresses, from an option or from a file. The caller validates each address. */
import { InvalidInput } from '../errors.ts';
import { decodeText, ENCODINGS } from './decode-text.ts';
import { LINE_END, readSmallFile } from './small-files.ts';

/** This holds a few hundred of the longest DNS names. */
const FILE_BYTES_MAX = 64 * 1024;

/**
 * Commas and line ends separate addresses, and `#` starts a comment. A space is no separator, because
 * `HOST PORT` would be misread as two hosts. Throws `InvalidInput`.
 */
export function readAddressFile(option: string, name: string): string[] {
  const lines = decodeText(readSmallFile(option, name, FILE_BYTES_MAX)).split(LINE_END);
  return lines.flatMap((line, index) => {
    const list = line.replace(/#.*/s, '');
    const addresses = splitAddresses(list).filter((address) => address !== '');
    if (addresses.some((address) => /[\p{C}\s\uFFFD"';]/u.test(address)))
      throw new InvalidInput(
        `${option} (line ${index + 1})`,
        list,
        `must be addresses separated by commas, without quotes or invisible characters, in ${ENCODINGS}`,
      );
    return addresses;
  });
}

export function splitAddresses(list: string): string[] {
  return list.split(',').map((address) => address.trim());
}
