// The ccxt adapter. See docs/reference/brokers-ccxt.md.
import { serveAdapter } from "../../kit/serve.js";

serveAdapter(async (setup, emit) => (await import("./create.js")).createAdapter(setup, emit));
