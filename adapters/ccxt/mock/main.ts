// The mock exchanges as a program for `tally broker conformance`.
import { serveLines } from "../../kit/lines.js";
import { createMock } from "./server.js";

serveLines(createMock());
