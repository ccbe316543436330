// HTTP requests that are never repeated or redirected. Each has its own connection, so a failure before the TLS handshake has
// ended proves that nothing was sent.
import { request as httpRequest } from "node:http";
import { request as httpsRequest } from "node:https";
import { buffer } from "node:stream/consumers";
import type { Fetch } from "../../kit/http_tap.js";

export interface Connection {
  /** The only certificate to trust. By default, the system's authorities are trusted. */
  certificate?: string;
  /** Nothing is sent after this time. */
  deadline?: number;
  timeoutMs?: number;
}

/** The code of a failure's cause if the request has not left this machine. */
export const unsentCode = "UNSENT";

export function fetchWith({ certificate, deadline = Number.POSITIVE_INFINITY, timeoutMs = 10_000 }: Connection): Fetch {
  return (address, init = {}) =>
    new Promise((resolve, reject) => {
      const url = new URL(address);
      const isSecure = url.protocol === "https:";
      const body = String(init.body ?? "");
      const headers = { ...(init.headers as object), "user-agent": "tallystick", "content-length": Buffer.byteLength(body) };
      // The explicit option overrides NODE_TLS_REJECT_UNAUTHORIZED. The gateway may listen only on IPv4.
      const tls = { ca: certificate, rejectUnauthorized: true, autoSelectFamily: true };
      const options = { method: init.method, headers, agent: false, signal: AbortSignal.timeout(timeoutMs), ...tls };
      const request = (isSecure ? httpsRequest : httpRequest)(url, options);
      let isSent = false;
      const fail = (error: NodeJS.ErrnoException) => {
        const message = error.name === "AbortError" ? "the request timed out" : error.message || error.code;
        const cause = Object.assign(new Error(message), { code: isSent ? error.code : unsentCode });
        reject(new TypeError("fetch failed", { cause }));
      };
      request.on("error", fail);
      request.on("socket", (socket) =>
        socket.once(isSecure ? "secureConnect" : "connect", () => {
          if (Date.now() > deadline) return request.destroy(new Error("the order's deadline has passed"));
          isSent = true;
          return request.end(body);
        }),
      );
      request.on("response", (response) => {
        const fields = { status: response.statusCode, headers: response.headers as Record<string, string> };
        buffer(response)
          .then((content) => resolve(new Response(content.length > 0 ? content.toString() : null, fields)))
          .catch(fail);
      });
    });
}
