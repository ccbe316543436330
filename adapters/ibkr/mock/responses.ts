// The forms of the mock's responses.
import type { MockResponse } from "../../kit/mock_broker.js";

export const ok = (body: unknown): MockResponse => ({ body });
export const failure = (status: number, error: string): MockResponse => ({ status, body: { error, statusCode: status } });
/** IBKR reports many refusals with the status 200. */
export const refused = (error: string): MockResponse => ({ body: { error } });
export const unavailable = (): MockResponse => failure(503, "Service Unavailable");
