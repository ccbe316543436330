// Rewords the server's results and refusals, which are written for the command line and are often fixed in the journal. Pure.
// A command that the console cannot replace, such as `tally proxy`, stays in the text, because it is the only remedy.
import { with_names, type NameOf } from './names';
import { with_console_steps } from './tasks';
import { with_plain_status } from './transfer_steps';

// The start of a command, the place in the console that does the same, and the step if it is more than a look.
// The first match counts.
const places: [RegExp, string, string?][] = [
  [/^(status|subscription (mismatches|enter|accept)|flatten|risk resume)/, 'the overview'],
  [/^reconcile(?! --statement)/, 'the Money screen', 'reconcile'],
  [/^transfer (cancel|reject)/, 'the Money screen', 'cancel the request'],
  [/^transfer approve/, 'the Money screen', 'have it approved'],
  [/^(transfer|undo|drift|fact(?! import))/, 'the Money screen'],
  [/^investor close/, 'the Investors screen', 'close the investor'],
  [/^investor add/, 'the Investors screen', 'add the investor'],
  [/^investor cancel-withdrawal/, 'the investor’s page', 'cancel the withdrawal'],
  [/^(investor (import|list)|plan)/, 'the Investors screen'],
  [/^investor withdraw/, 'the investor’s page', 'record the withdrawal'],
  [/^(investor|statement|subscription|group)/, 'the investor’s page'],
  [/^fee /, 'the Fees screen'],
  [/^period (list|close)/, 'the Statements screen'],
  [/^risk (set|budget)/, 'the Risk screen', 'change the limit'],
  [/^order/, 'the Orders screen'],
  [/^trace/, 'the trade trace'],
  [/^strategy list/, 'the Strategies screen'],
  [/^entity resume/, 'the Actors screen', 'resume it'],
  [/^tree/, 'the Actors screen'],
  [/^user (list|token|assign)/, 'the Users screen'],
];

const rewordings: [RegExp, string][] = [
  [/ \((use|see) --json[^)]*\)/g, ''],
  [/^(Order created: .*), order \S+$/, '$1'],
  [/^(\S+ has [-\d,.]+ \w+): .* in free cash.*/, '$1'],
  [/^Transfer \d+, an? (.*?), is /, 'The $1 is '],
  [/^(Reversed|Booked) (deposit|withdrawal) \d+: /, '$1 the $2 of '],
  [/^Fact \d+ is (\w+): /, 'This is $1: '],
  [/^(denied|Alert) [A-Z]+(_[A-Z]+)*\b/, '$1'],
  [/ \([A-Z]+(_[A-Z]+)+\):/g, ':'],
  [/(\S+)#\d+(?= is waiting)/, 'The trade in $1'],
  [/(\d) -> (-?\d)/g, '$1 → $2'],
  [/\b([Ss]ee|[Rr]un) (tally [^).,]+?)(?=[).,]| first| on a node|$)/g, '$1 `$2`'],
  [/with `tally flatten`/g, 'on the investor’s page'],
  [/Run `tally flatten --source ([^ `]+)`/, 'Close the positions of $1'],
  [/([Rr])un `tally risk resume`/g, '$1esume trading'],
  [/with `tally risk resume --reset-peak[^`]*`/, 'by resetting the peak'],
  [/pass --immediate/g, 'allow positions to be reduced'],
  [/Pass --allow-stale/, 'Allow an old price'],
  [/pass --allow-stale/, 'allow an old price'],
  [/ with --reason| Pass --reason\./g, ''],
  [/add --to with their name/, 'book it to them instead'],
  [/with --from/, 'with the first day of its period'],
  [/repeat the command/g, 'send it again'],
];

function with_places(text: string): string {
  const quoted_command = /(?:\b(with|run|use) )?`tally ([^`]*)`/gi;
  return text.replace(quoted_command, (whole, verb: string | undefined, command: string, at: number) => {
    const [, place, step] = places.find(([start]) => start.test(`${command} `)) ?? [];
    // A place alone cannot replace a command that states the action and its figures.
    const states_action = verb !== undefined && verb !== 'with' && !step && command.split(' ').length > 2;
    if (!place || states_action) return whole;
    const words = !verb ? place : verb === 'with' ? `on ${place}` : step ? `${step} on ${place}` : `use ${place}`;
    return at === 0 || text.endsWith('. ', at) ? words.charAt(0).toUpperCase() + words.slice(1) : words;
  });
}

// An id may be an ordinary word, such as "will" or "manager", so it counts only where a sentence has a name.
const before_name = /(^\s*|[:,.] |\b(for|of|to|from|and|Added|Rebalancing|investor) )$/;
const after_name = /^($|[:,.)]|'s| \(| (has|is|follows|bears|receives|refunds|owes|may|still|stay|without|and|in|buys|sells)\b)/;

/** `title_of` returns the title of a subscription, and any other text unchanged. */
export function dialog_text(text: string, name_of: NameOf, title_of: NameOf): string {
  const reworded = rewordings.reduce((changed, [from, to]) => changed.replace(from, to), with_plain_status(text));
  const placed = with_places(with_console_steps(reworded));
  const named = placed.replace(/`[^`]*`|\w(?:[\w.:/@-]*\w)?/g, (word, at: number) => {
    const before = placed.slice(0, at);
    if (word.startsWith('`') || !/[a-z]/i.test(word) || /(\bby |\bplan |')$/.test(before)) return word;
    const is_name = word.includes('-') || (before_name.test(before) && after_name.test(placed.slice(at + word.length)));
    return !is_name ? word : name_of(word) === word ? title_of(word) : name_of(word);
  });
  return with_names(named, name_of).replace(/(?<!\S)([^\s(][^(]*) \(\1\)/g, '$1'); // the server may add the name to an id
}
