// The time bar, which shows any screen as of a past moment. The moment is kept in the URL, and all watches of the account request
// it. The bar counts journal entries instead of seconds, so nights without trading take no space.
import { useEffect, useRef, useState, type FormEvent } from 'react';
import { go, here, useRoute } from './route';
import { stream } from './stream';
import { clock, day, from_input, moment, to_input, zone_name } from './time';
import { useWatch } from './watch';

const speeds = [1, 10, 50, 250]; // journal entries per second
const beat_ms = 100;
let stepped = (): void => undefined; // called on a manual step, to stop playback
let shown: { offset: number; last: number } | undefined; // the bar's current position, for step()

/** Moves one journal entry back or forward. */
export function step(by: -1 | 1): void {
  if (!shown || (here().at === undefined && by > 0)) return;
  const next = Math.max(1, shown.offset + by);
  stepped();
  go({ at: next >= shown.last ? undefined : String(next) }, here().at !== undefined);
}

export function TimeBar(): JSX.Element | null {
  const { at } = useRoute();
  const now = useWatch('span', {}, 'now').row;
  const past = useWatch(at !== undefined && 'span'); // resolves a time to an offset, and an offset to a time
  const [playing, set_playing] = useState(false);
  const [speed, set_speed] = useState(10);
  const [drag, set_drag] = useState<number>();
  const latest = useRef({ place: 0, last: 0 });

  const last = Number(now?.last.offset ?? 1);
  const answered = at === undefined ? last : Number(past.offset ?? last);
  const place = drag ?? (at !== undefined && /^\d+$/.test(at) ? Number(at) : answered);
  const when = at === undefined ? now?.last.at : past.at;
  latest.current = { place, last };
  stepped = () => set_playing(false);
  useEffect(() => {
    shown = now && { offset: place, last };
    return () => {
      shown = undefined; // the keys do nothing on a screen without the bar
    };
  });

  // While dragging, request the next moment only after the whole screen has loaded the current one.
  useEffect(() => {
    if (drag === undefined) return undefined;
    const timer = setInterval(() => stream.settled() && go({ at: String(drag) }, here().at !== undefined), 50);
    return () => clearInterval(timer);
  }, [drag]);
  useEffect(() => {
    if (!playing) return undefined;
    let then = performance.now();
    const timer = setInterval(() => {
      const entries = Math.floor((speed * (performance.now() - then)) / 1000);
      if (entries < 1 || !stream.settled()) return; // a slow server causes larger steps, not slower playback
      then = performance.now();
      const next = latest.current.place + entries;
      if (next >= latest.current.last) set_playing(false);
      go({ at: next >= latest.current.last ? undefined : String(next) }, true);
    }, beat_ms);
    return () => clearInterval(timer);
  }, [playing, speed]);

  if (!now || now.last.at.startsWith('1970')) return null; // the clock starts with the first price
  const play = (): void => {
    if (at === undefined) go({ at: '1' });
    set_playing(!playing);
  };
  const release = (): void => {
    if (drag !== undefined) go({ at: drag >= last ? undefined : String(drag) }, true);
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
        value={place}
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
            go({ at: undefined });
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
  const [typed, request] = useState<string>();
  if (typed === undefined) {
    return (
      <button className="quiet figure" onClick={() => request(to_input(when))} title="Go to a date and time">
        <span>{day(when)}</span> <strong>{clock(when)}</strong>
        <span className="wide"> {zone_name(when)}</span>
      </button>
    );
  }
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    if (typed) go({ at: from_input(typed) });
    request(undefined);
  };
  return (
    <form className="row" onSubmit={submit}>
      <input
        type="datetime-local"
        step={1}
        aria-label={`Date and time (${zone_name(when)})`}
        value={typed}
        autoFocus
        onChange={(event) => request(event.target.value)}
        onKeyDown={(event) => event.key === 'Escape' && request(undefined)}
      />
      <button className="main">Go</button>
    </form>
  );
}
