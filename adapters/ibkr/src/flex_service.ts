// Downloads the Flex statement. It changes once a day, and IBKR takes seconds or minutes to prepare it, so the download runs in the
// background and its result is kept.
import { setTimeout as sleep } from "node:timers/promises";
import { errorText } from "../../kit/lines.js";
import { AdapterError } from "../../kit/protocol.js";
import { dayMs, hourMs, minuteMs } from "./durations.js";
import { type FlexStatement, parseXml, queryError, readStatement, requireSections } from "./flex_statement.js";
import { manual, type Options } from "./options.js";
import type { Session } from "./session.js";
import { fetchWith } from "./transport.js";

const refreshMs = 3 * hourMs;
/** The host repeats its last three days, so a statement of this age still hides no payment. */
const usableMs = 12 * hourMs;
const retryMs = 5 * minuteMs;
/** The limit is ten requests a minute. */
const requestGapMs = 6500;
const pollsMax = 30;
const callerWaitMs = 10_000;
const inProgress = "1019";
const temporaryCodes = ["1001", "1004", "1005", "1006", "1007", "1008", "1009", "1018", inProgress, "1021"];

export class FlexService {
  private current?: { statement: FlexStatement; at: number };
  private failure?: { error: unknown; at: number };
  private download?: Promise<void>;

  constructor(
    private readonly session: Session,
    private readonly access: NonNullable<Options["flex"]>,
  ) {}

  /** Throws if there is no recent statement, so that the host asks for the same period again. */
  async statement(): Promise<FlexStatement> {
    const isYounger = (event: { at: number } | undefined, ms: number) => !!event && Math.abs(Date.now() - event.at) < ms;
    if (!isYounger(this.current, refreshMs) && !isYounger(this.failure, retryMs)) this.download ??= this.refresh();
    // A rehearsal's clock would run on during a download in the background.
    const hasPauses = this.session.client.options.pauseFactor > 0;
    if (this.download && !(hasPauses && isYounger(this.current, usableMs)))
      await Promise.race([this.download, sleep(callerWaitMs, undefined, { ref: false })]);
    if (this.current && isYounger(this.current, usableMs)) return this.current.statement;
    if (this.download) throw new AdapterError("unavailable", "IBKR is still preparing the Flex statement");
    throw this.failure?.error;
  }

  private async refresh(): Promise<void> {
    try {
      await this.session.ensure(); // for the account's id
      this.current = { statement: await this.fetchStatement(), at: Date.now() };
      this.failure = undefined;
    } catch (error) {
      this.failure = { error, at: Date.now() };
    } finally {
      this.download = undefined;
    }
  }

  private async fetchStatement(): Promise<FlexStatement> {
    const { reference } = await this.request("SendRequest", this.access.query);
    if (!reference) throw new AdapterError("unavailable", "the Flex service did not start the statement");
    for (let poll = 0; poll < pollsMax; poll++) {
      await sleep(requestGapMs * this.session.client.options.pauseFactor);
      const { root, code } = await this.request("GetStatement", reference);
      if (code) continue;
      const statement = readStatement(root, this.session.account);
      requireSections(root);
      if (statement.to < Date.now() - 6 * dayMs) throw queryError("ends more than six days ago");
      return statement;
    }
    throw new AdapterError("unavailable", "IBKR did not finish the Flex statement");
  }

  private async request(endpoint: string, subject: string) {
    const url = `${this.access.url}/${endpoint}?${new URLSearchParams({ t: this.access.token, q: subject, v: "3" })}`;
    const response = await fetchWith({ timeoutMs: minuteMs })(url).catch((error) =>
      Promise.reject(new AdapterError("unavailable", `cannot reach the Flex service: ${errorText(error.cause)}`)),
    );
    if (!response.ok) throw new AdapterError("unavailable", `the Flex service responded ${response.status}`);
    const text = await response.text();
    if (!text.trimStart().startsWith("<")) throw queryError("is not in the format XML");
    const root = parseXml(text);
    const [code, message, reference] = ["ErrorCode", "ErrorMessage", "ReferenceCode"].map(
      (name) => root.FlexStatementResponse?.[0]?.[name]?.[0] as string | undefined,
    );
    if (!code || code === inProgress) return { root, code, reference };
    const reason = `the Flex service responded ${code}: ${message?.replace(/\.$/, "")}`;
    if (temporaryCodes.includes(code)) throw new AdapterError("unavailable", reason);
    throw new AdapterError("rejected", `${reason}. Correct \`flexToken\` or \`flexQuery\` in the key file. See ${manual}`);
  }
}
