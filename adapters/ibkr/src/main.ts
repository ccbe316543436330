// Entry point of the Interactive Brokers adapter process.
import { serveAdapter } from "../../kit/serve.js";

serveAdapter(async (setup, emit) => (await import("./adapter.js")).createAdapter(setup, emit));
