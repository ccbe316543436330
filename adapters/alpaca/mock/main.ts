import { serveLines } from "../../kit/lines.js";
import { createMock } from "./controls.js";

serveLines(createMock().controls);
