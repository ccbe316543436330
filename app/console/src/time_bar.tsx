// The time bar, which shows any screen as of a past moment. The moment is kept in the URL, and all watches of the account request
// it. The bar counts journal entries instead of seconds, so nights without trading take no space.
import { useEffect, useRef, useState, type FormEvent } from 'react';
import { navigate, current_route, useRoute } from './route';
import { stream } from './stream';
import { clock, day, from_input, moment, to_input, zone_name } from './time';
import { useWatch } from './watch';

const speeds = [1, 10, 50, 250]; // journal entries per second
const playback_tick_ms = 100;
let on_manual_step = (): void => undefined; // called on a manual step, to stop playback
let shown: { offset: number; last: number } | undefined; // the bar's current position, for step()

/** Moves one journal entry back or forward. */
export function step(by: -1 | 1): void {
  if (!shown || (current_route().at === undefined && by > 0)) return;
  const next = Math.max(1, shown.offset + by);
  on_manual_step();
  navigate({ at: next >= shown.last ? undefined : String(next) }, current_route().at !== undefined);
}

export function TimeBar(): JSX.Element | null {
  const { at } = useRoute();
  const journal_span = useWatch('span', {}, 'now').row;
  const past = useWatch(at !== undefined && 'span'); // resolves a time to an offset, and an offset to a time
  const [playing, set_playing] = useState(false);
  const [speed, set_speed] = useState(10);
  const [drag, set_drag] = useState<number>();
  const latest = useRef({ position: 0, last: 0 });

  const last = Number(journal_span?.last.offset ?? 1);
  const resolved_offset = at === undefined ? last : Number(past.offset ?? last);
  const position = drag ?? (at !== undefined && /^\d+$/.test(at) ? Number(at) : resolved_offset);
  const when = at === undefined ? journal_span?.last.at : past.at;
  latest.current = { position, last };
  on_manual_step = () => set_playing(false);
  useEffect(() => {
    shown = journal_span && { offset: position, last };
    return () => {
      shown = undefined; // the keys do nothing on a screen without the bar
    };
  });

  // While dragging, request the next moment only after the whole screen has loaded the current one.
  useEffect(() => {
    if (drag === undefined) return undefined;
    const timer = setInterval(() => stream.settled() && navigate({ at: String(drag) }, current_route().at !== undefined), 50);
    return () => clearInterval(timer);
  }, [drag]);
  useEffect(() => {
    if (!playing) return undefined;
    let last_step_at = performance.now();
    const timer = setInterval(() => {
      const entries = Math.floor((speed * (performance.now() - last_step_at)) / 1000);
      if (entries < 1 || !stream.settled()) return; // a slow server causes larger steps, not slower playback
      last_step_at = performance.now();
      const next = latest.current.position + entries;
      if (next >= latest.current.last) set_playing(false);
      navigate({ at: next >= latest.current.last ? undefined : String(next) }, true);
    }, playback_tick_ms);
    return () => clearInterval(timer);
  }, [playing, speed]);

  if (!journal_span || journal_span.last.at.startsWith('1970')) return null; // the clock starts with the first price
  const play = (): void => {
    if (at === undefined) navigate({ at: '1' });
    set_playing(!playing);
  };
  const release = (): void => {
    if (drag !== undefined) navigate({ at: drag >= last ? undefined : String(drag) }, true);
    set_drag(undefined);
  };
  return (
    <div className="time" role="group" aria-label="Time">
      <button className="quiet" onClick={play} aria-pressed={playing}>
        {playing ? 'Pause' : 'Play'}
      </button>
      <button
        className="quiet"
        onClick={() => step(-1)}
        title="Step back one event in the account’s history (shortcut: [)"
        aria-label="Previous journal entry"
      >
        ‹
      </button>
      <button
        className="quiet"
        onClick={() => step(1)}
        title="Step forward one event in the account’s history (shortcut: ])"
        aria-label="Next journal entry"
        disabled={at === undefined}
      >
        ›
      </button>
      <select
        className="wide"
        aria-label="Playback speed in recorded events per second"
        value={speed}
        onChange={(event) => set_speed(Number(event.target.value))}
      >
        {speeds.map((each) => (
          <option key={each} value={each}>
            {each} events/s
          </option>
        ))}
      </select>
      <input
        type="range"
        min={1}
        max={last}
        value={position}
        aria-label="Selected time"
        aria-valuetext={when && moment(when)}
        onChange={(event) => {
          set_playing(false);
          set_drag(Number(event.target.value));
        }}
        onPointerUp={release}
        onKeyUp={release}
        onBlur={release}
      />
      {when && <Moment when={when} />}
      {at === undefined ? (
        <span className="faint">latest</span>
      ) : (
        <button
          className="main"
          onClick={() => {
            set_playing(false);
            navigate({ at: undefined });
          }}
        >
          Back to live
        </button>
      )}
    </div>
  );
}

/** Shows the selected time. A click lets the user enter another. */
function Moment({ when }: { when: string }): JSX.Element {
  const [typed, set_typed] = useState<string>();
  if (typed === undefined) {
    return (
      <button className="quiet figure" onClick={() => set_typed(to_input(when))} title="Go to a date and time">
        <span>{day(when)}</span> <strong>{clock(when)}</strong>
        <span className="wide"> {zone_name(when)}</span>
      </button>
    );
  }
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    if (typed) navigate({ at: from_input(typed) });
    set_typed(undefined);
  };
  return (
    <form className="row" onSubmit={submit}>
      <input
        type="datetime-local"
        step={1}
        aria-label={`Date and time (${zone_name(when)})`}
        value={typed}
        autoFocus
        onChange={(event) => set_typed(event.target.value)}
        onKeyDown={(event) => event.key === 'Escape' && set_typed(undefined)}
      />
      <button className="main">Go</button>
    </form>
  );
}
