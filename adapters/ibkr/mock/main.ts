// Entry point of the Interactive Brokers mock, which is controlled by JSON lines on standard input.
import { serveLines } from "../../kit/lines.js";
import { createMock } from "./controls.js";

serveLines(createMock().controls);
