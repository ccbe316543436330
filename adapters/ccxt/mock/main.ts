// The entry point that runs a mock exchange for `tally broker conformance`.
import { serveLines } from "../../kit/lines.js";
import { createMock } from "./server.js";

serveLines(createMock());
