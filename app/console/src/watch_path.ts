// A path of api.ts with its names put in, as the server wants it. Pure.
export type Named = { [name: string]: string | undefined };

export function full_path(account: string, path: string, named: Named, at: string | undefined): string {
  const asked = new URLSearchParams();
  const left: Named = { ...named, at };
  const below = path.replace(/\{(\w+)\}/g, (_, name: string) => {
    const value = left[name] ?? '';
    delete left[name];
    return encodeURIComponent(value);
  });
  for (const [name, value] of Object.entries(left)) if (value !== undefined) asked.set(name, value);
  const query = asked.toString();
  return `/v1/accounts/${encodeURIComponent(account)}${below && `/${below}`}${query && `?${query}`}`;
}
