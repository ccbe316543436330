// Requests and responses as JSON lines on standard input and output, for adapters and for mocks.
import { createInterface } from "node:readline";
import { AdapterError, OrderRefused } from "./protocol.js";

export type Methods = Record<string, (params: never) => unknown>;

export function writeLine(line: object): void {
  process.stdout.write(`${JSON.stringify(line)}\n`);
}

/** An error's text without the query strings of its URLs, which may hold signatures. The host redacts the keys themselves. */
export function errorText(error: unknown): string {
  const text = error instanceof Error ? error.message : String(error);
  return text.replace(/(\b(?:https?|wss?):\/\/[^\s?]+)\?\S*/g, "$1").slice(0, 1000);
}

async function respond(methods: Methods, line: string): Promise<void> {
  let id: unknown;
  try {
    const request = JSON.parse(line, (_, value) => value ?? undefined);
    id = request.id;
    const method = Object.hasOwn(methods, request.method) ? methods[request.method] : undefined;
    if (!method) throw new AdapterError("unsupported", `the method ${request.method} is not implemented`);
    writeLine({ id, result: (await method((request.params ?? {}) as never)) ?? {} });
  } catch (error) {
    if (id === undefined) {
      // The parser's message would quote the line, which may hold credentials.
      console.error("ignored a line that is not a JSON request with an id");
      return;
    }
    const known = error instanceof AdapterError ? error : undefined;
    const retry_after_ms = known?.retryAfterMs === undefined ? undefined : String(Math.ceil(known.retryAfterMs));
    const reason = error instanceof OrderRefused ? error.reason : undefined;
    writeLine({ id, error: { code: known?.code ?? "unknown", message: errorText(error), retry_after_ms, reason } });
  }
}

/** Serves requests concurrently, and exits when standard input ends. */
export function serveLines(methods: Methods): void {
  // A library's log line on standard output would corrupt the protocol.
  console.log = console.info = console.debug = console.error;
  process.stdout.on("error", () => process.exit(0));
  createInterface({ input: process.stdin })
    .on("line", (line) => void respond(methods, line))
    .on("close", () => process.exit(0));
}
