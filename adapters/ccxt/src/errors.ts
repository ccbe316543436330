// Type checks for ccxt's errors. They compare class names, because importing the classes would load every exchange.

/** Whether the error is of one of these ccxt classes. */
export function isError(error: unknown, ...names: string[]): boolean {
  for (let type = error; type instanceof Error; type = Object.getPrototypeOf(type))
    if (names.includes(type.constructor.name)) return true;
  return false;
}

export function unlessNotFound(error: unknown): undefined {
  if (isError(error, "OrderNotFound")) return undefined;
  throw error;
}
