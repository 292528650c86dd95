/**
 * Remembers the gateways of releases before 0.6.0. Only an opening reveals such a gateway, but it logs only the
 * refusal of a handshake as a warning. So its link is closed, and its later handshakes are refused.
 */

export const OUTDATED_GATEWAY =
  'the gateway runs release 0.5.0 or earlier, which this replica does not serve. Replace it with a gateway of 0.6.0 or later (on Kubernetes, change or remove spec.gateway.image)';

/** Anybody can open a link. A gateway that is forgotten is recognized again by its next opening. */
const REMEMBERED_MAX = 1024;

export class OutdatedGateways {
  /** The oldest comes first. */
  readonly #ids = new Set<string>();

  has(id: string): boolean {
    return this.#ids.has(id);
  }

  /** Returns false if the gateway is already known. */
  add(id: string): boolean {
    if (this.#ids.has(id)) return false;
    const [oldest] = this.#ids.add(id);
    if (this.#ids.size > REMEMBERED_MAX && oldest !== undefined) this.#ids.delete(oldest);
    return true;
  }
}
