// Makes Date.now() follow the broker's clock if the machine's is wrong. The host does the same, so both agree on deadlines.
const toleranceMs = 1000;
const roundTripMsMax = 5000;

let machineNow: (() => number) | undefined;
let offsetMs = 0;

export const machineTime = (): number => Date.now() - offsetMs;

/** Returns the broker's time. After a correction, `read` is called again, so that the adapter can measure its own offset. */
export async function adoptBrokerClock(read: () => Promise<string>): Promise<string> {
  const requested = performance.now();
  const time = await read();
  const roundTripMs = performance.now() - requested;
  const earliest = Date.parse(time);
  const latest = earliest + roundTripMs + (earliest % 1000 === 0 ? 1000 : 0);
  const differs = (now: number) => now < earliest - toleranceMs || now > latest + toleranceMs;
  if (roundTripMs > roundTripMsMax || !differs(Date.now())) return time;
  machineNow ??= Date.now;
  const now = machineNow;
  offsetMs = differs(now()) ? earliest - now() : 0;
  Date.now = () => now() + offsetMs;
  return read();
}
