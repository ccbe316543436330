// The `settings` section of an adapter's configuration. Each error names the setting and its valid values.
import { AdapterError } from "./protocol.js";

export class Settings {
  constructor(
    private readonly values: Record<string, unknown>,
    names: readonly string[],
  ) {
    const unknown = Object.keys(values).find((name) => !names.includes(name));
    if (unknown !== undefined) this.refuse(unknown, `is unknown. The settings are ${names.join(", ")}`);
  }

  refuse(name: string, reason: string): never {
    throw new AdapterError("unsupported", `settings.${name} ${reason}`);
  }

  text(name: string): string | undefined {
    const value = this.values[name];
    return value === undefined || typeof value === "string" ? value : this.refuse(name, "must be a single value");
  }

  /** The first choice is the default. */
  choice<Choice extends string>(name: string, choices: readonly [Choice, ...Choice[]]): Choice {
    const value = this.text(name) ?? choices[0];
    return choices.find((choice) => choice === value) ?? this.refuse(name, `must be one of ${choices.join(", ")}`);
  }

  flag(name: string): boolean {
    return this.choice(name, ["false", "true"]) === "true";
  }

  count(name: string): number | undefined {
    const value = this.text(name);
    if (value === undefined) return undefined;
    return /^\d{1,9}$/.test(value) ? Number(value) : this.refuse(name, "must be a whole number");
  }

  decimal(name: string): string | undefined {
    const value = this.text(name);
    if (value === undefined || /^\d{1,9}(\.\d{1,9})?$/.test(value)) return value;
    return this.refuse(name, "must be a number that is not negative, such as 0.01");
  }

  /** No broker states how long it may take to process and list an order, so the default is generous. */
  graceMs(): string {
    return String(this.count("graceMs") ?? 60_000);
  }

  /** The address of a mock. Any other host is refused, because it would receive the keys. */
  loopbackUrl(name: string): string | undefined {
    const value = this.text(name);
    if (value === undefined || /^(http|ws)s?:\/\/127\.0\.0\.1:\d{1,5}$/.test(value)) return value;
    return this.refuse(name, "must be a mock on this machine, such as http://127.0.0.1:8000");
  }
}
