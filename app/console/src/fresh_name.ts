// Names a new subscription: fay-btc, fay-btc-2 ... the first that nobody has.
export function fresh_name(investor: string, product: string, taken: string[]): string {
  const name = `${investor}-${product.split(/[-/]/)[0]?.toLowerCase()}`;
  if (!taken.includes(name)) return name;
  for (let number = 2; ; ++number) if (!taken.includes(`${name}-${number}`)) return `${name}-${number}`;
}
