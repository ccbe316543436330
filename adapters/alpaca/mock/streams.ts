// The mock's two WebSocket streams: order updates as JSON in binary frames, and minute bars as MessagePack.
import type { Server } from "node:http";
import type { streaming } from "@alpacahq/alpaca-trade-api";
import { decode, encode } from "@msgpack/msgpack";
import { type WebSocket, WebSocketServer } from "ws";

export const credentials = { keyId: "PKMOCKKEY0123456789", secret: "mockSecret0123456789abcdefghij" };

const sendJson = (socket: WebSocket, stream: string, data: object) => socket.send(Buffer.from(JSON.stringify({ stream, data })));

export class MockStreams {
  private readonly server = new WebSocketServer({ noServer: true });
  private readonly listeners = new Set<WebSocket>();
  private readonly subscribers = new Map<WebSocket, string[]>();
  private down = false;

  attach(server: Server): void {
    server.on("upgrade", (request, connection, head) => {
      if (this.down || !["/stream", "/v2/iex"].includes(request.url ?? "")) return void connection.destroy();
      this.server.handleUpgrade(request, connection, head, (socket) => {
        socket.on("error", () => socket.terminate());
        socket.on("close", () => {
          this.listeners.delete(socket);
          this.subscribers.delete(socket);
        });
        if (request.url === "/stream") this.serveUpdates(socket);
        else this.serveBars(socket);
      });
    });
  }

  outage(down: boolean): void {
    this.down = down;
    if (down) for (const socket of this.server.clients) socket.terminate();
  }

  update(event: streaming.TradeUpdateEvent, order: unknown, more: object = {}): void {
    for (const socket of this.listeners) sendJson(socket, "trade_updates", { event, order, timestamp: new Date(), ...more });
  }

  /** Broadcasts a bar, and returns the number of connections that received it. */
  bar(bar: streaming.RawBar): number {
    const receivers = [...this.subscribers].filter(([, symbols]) => symbols.includes(bar.S));
    for (const [socket] of receivers) socket.send(encode([bar]));
    return receivers.length;
  }

  private serveUpdates(socket: WebSocket): void {
    let authorized = false;
    socket.on("message", (frame) => {
      const { action, data } = JSON.parse(String(frame));
      if (action === "authenticate") {
        authorized = data.key_id === credentials.keyId && data.secret_key === credentials.secret;
        sendJson(socket, "authorization", { action, status: authorized ? "authorized" : "unauthorized" });
      } else if (action === "listen" && authorized) {
        this.listeners.add(socket);
        sendJson(socket, "listening", { streams: data.streams });
      }
    });
  }

  private serveBars(socket: WebSocket): void {
    let authorized = false;
    socket.send(encode([{ T: "success", msg: "connected" }]));
    socket.on("message", (frame) => {
      const request = decode(frame as Buffer) as { action: string; key?: string; secret?: string; bars?: string[] };
      if (request.action === "auth") {
        authorized = request.key === credentials.keyId && request.secret === credentials.secret;
        socket.send(
          encode([authorized ? { T: "success", msg: "authenticated" } : { T: "error", code: 402, msg: "auth failed" }]),
        );
      } else if (request.action === "subscribe" && authorized) {
        this.subscribers.set(socket, request.bars ?? []);
        socket.send(encode([{ T: "subscription", bars: request.bars }]));
      }
    });
  }
}
