// Freezes Date for one test, which advances it through the returned object.
import type { TestContext } from "node:test";

export function stopClock(context: TestContext, now: number): { now: number } {
  const clock = { now };
  const RealDate = Date;
  globalThis.Date = new Proxy(RealDate, {
    construct: (type, values) => Reflect.construct(type, values.length > 0 ? values : [clock.now]),
    get: (type, name) => (name === "now" ? () => clock.now : Reflect.get(type, name)),
  });
  context.after(() => {
    globalThis.Date = RealDate;
  });
  return clock;
}
