// The entry point of an adapter. It must load on an old Node.js, so that it can report the version.
import { adoptBrokerClock } from "./broker_clock.js";
import { loadReplay, startTap } from "./http_tap.js";
import { serveLines, writeLine } from "./lines.js";
import { allFacts, allFills } from "./pages.js";
import { type Adapter, AdapterError, type Emit, type Setup } from "./protocol.js";

const nodeVersionMin = "26.0.0";

export function requireNodeVersion(version: string): void {
  if (version.localeCompare(nodeVersionMin, "en", { numeric: true }) >= 0) return;
  throw new AdapterError(
    "unsupported",
    `Node.js ${version} is too old: this adapter needs ${nodeVersionMin} or newer. Install it from nodejs.org, ` +
      "then run `tally broker install` again",
  );
}

type Params<Method extends Exclude<keyof Adapter, "capabilities">> = Parameters<Required<Adapter>[Method]>[0];

function lacks(method: string): never {
  throw new AdapterError("unsupported", `the method ${method} is not implemented`);
}

/** `create` should import the broker's library dynamically, because it runs after the version check. */
export function serveAdapter(create: (setup: Setup, emit: Emit) => Promise<Adapter>): void {
  let created: Adapter | undefined;
  const adapter = (): Adapter => {
    if (!created) throw new AdapterError("unavailable", "the adapter is not initialized");
    return created;
  };
  serveLines({
    async initialize(setup: Setup) {
      requireNodeVersion(process.versions.node);
      if (setup.protocol !== "1")
        throw new AdapterError("unsupported", `protocol ${setup.protocol} is not supported. Run \`tally broker install\` again`);
      startTap(setup);
      created = await create(setup, (event, data) => writeLine({ event, data }));
      return { protocol: "1", paged_fills: true, adopts_clock: !!created.capabilities.clock, ...created.capabilities };
    },
    load_replay: loadReplay,
    connect: (params: Params<"connect">) => adapter().connect(params),
    instruments: async () => ({ instruments: await adapter().instruments() }),
    place: async (params: Params<"place">) => ({ order_id: await adapter().place(params) }),
    cancel: (params: Params<"cancel">) => adapter().cancel(params),
    order: async (params: Params<"order">) => ({ order: await adapter().order(params) }),
    open_orders: async (params: Params<"openOrders">) => ({ orders: await adapter().openOrders(params) }),
    async fills(params: Params<"fills"> & { paged?: boolean }) {
      if (!params.paged) return { fills: await allFills(adapter(), params) };
      const { rows, next } = await adapter().fills(params);
      return { fills: rows, next };
    },
    async facts(params: Params<"facts"> & { paged?: boolean }) {
      if (!params.paged) return { facts: await allFacts(adapter(), params) };
      const { rows, next } = await adapter().facts(params);
      return { facts: rows, next };
    },
    async time({ adopt }: { adopt?: boolean }) {
      const read = () => adapter().time();
      return { time: await (adopt ? adoptBrokerClock(read) : read()) };
    },
    quote: (params: Params<"quote">) => adapter().quote(params),
    account: () => adapter().account(),
    history: (params: Params<"history">) => adapter().history(params),
    check: async () => ({ checks: await adapter().check() }),
    describe_account: () => adapter().describeAccount?.() ?? lacks("describe_account"),
    search: async (params: Params<"search">) => ({ listings: await (adapter().search?.(params) ?? lacks("search")) }),
  });
}
