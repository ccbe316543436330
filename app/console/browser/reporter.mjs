// A reporter for Node's test runner. It prints each failure at once and everything else at the end, because ./test repeats only
// the start of a failed suite's output.
import { inspect } from 'node:util';

export default async function* report(events) {
  const rest = [];
  for await (const { type, data } of events) {
    const title = () => `${data.name} (${Math.round(data.details.duration_ms / 1000)} s)`;
    if (type === 'test:fail') yield `FAILED: ${title()}\n${inspect(data.details.error.cause ?? data.details.error, { depth: 0 })}\n`;
    else if (type === 'test:pass' && !data.skip) rest.push(`passed: ${title()}\n`);
    else if (type === 'test:stdout' || type === 'test:stderr') yield data.message;
  }
  yield* rest;
}
