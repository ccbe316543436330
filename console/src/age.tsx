// Of when is what I see? Never guessed: live only while the server is heard.
import { useEffect, useState } from 'react';
import { useRoute } from './route';
import { stream } from './stream';
import { clock, span } from './time';
import { useLink, useWatch } from './watch';

export function Age(): JSX.Element {
  const { at } = useRoute();
  const link = useLink();
  const last = useWatch('span', {}, 'now').row?.last.at;
  const [, tick] = useState(0);
  useEffect(() => {
    if (link.phase !== 'cut') return undefined;
    const timer = setInterval(() => tick((count) => count + 1), 1000);
    return () => clearInterval(timer);
  }, [link.phase]);

  const cut_ms = link.phase === 'cut' ? Date.now() - link.since : 0;
  if (cut_ms > 1500) {
    const wait = Math.max(0, (link.again_at ?? 0) - Date.now());
    return (
      <div className="age cut" title={link.why}>
        <i />
        <span role="status">Disconnected</span>
        <span aria-hidden> for {span(cut_ms)}</span>
        <button className="quiet" onClick={() => stream.retry()}>
          {wait > 1000 ? `Retry in ${span(wait)}` : 'Retrying…'}
        </button>
      </div>
    );
  }
  if (link.phase !== 'open')
    return (
      <div className="age" role="status">
        <i />
        Connecting
      </div>
    );
  if (link.node_gone !== undefined) {
    return (
      <div className="age cut" role="status" title={link.node_gone}>
        <i />
        Trading server unreachable{last && `: data as of ${clock(last)}`}
      </div>
    );
  }
  return (
    <div className={`age ${at ? '' : 'live'}`} role="status">
      <i />
      {at ? 'Historical' : 'Live'}
    </div>
  );
}
