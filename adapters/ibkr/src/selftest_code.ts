// The code that `tally broker selftest` prints after its second run. Real money needs it. It prevents an oversight, and is no
// secret. python/tallystick/selftest/later_day.py writes it.
import { createHash } from "node:crypto";

/** A code from a mock is valid only at a mock. */
export function isSelftestCode(code: string, isMock: boolean): boolean {
  const name = `Interactive Brokers (paper)${isMock ? " mock" : ""}`;
  const [, days, checksum] = /^(\d{8}-\d{8})-([0-9a-f]{8})$/.exec(code) ?? [];
  return !!days && createHash("sha256").update(`${name} ${days}`).digest("hex").slice(0, 8) === checksum;
}
