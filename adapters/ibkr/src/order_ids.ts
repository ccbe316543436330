// The order id that the host sees. IBKR's own id is missing from some lists of fills, and differs in Flex statements. The client
// id is the same everywhere, so it also serves as the order id of the host's orders.

/** Other programs may give many orders one reference, such as "ChartTrader". */
export const isClientId = (reference: string | undefined): reference is string => /^[A-Z][A-Z0-9]{15,}$/.test(reference ?? "");

export const orderIds = (reference: string | undefined, ibkrId: string | number): { order_id: string; client_id?: string } =>
  isClientId(reference) ? { order_id: reference, client_id: reference } : { order_id: String(ibkrId) };

/** A corrected execution has the id of the original, with a higher last part. */
export const fillId = (executionId: string): string => executionId.replace(/(?<=^(?:\w+\.){3})\d+$/, "01");
