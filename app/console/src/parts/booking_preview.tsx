// The preview of a command's result, which the server computes on a copy of the account.
import type { BookingPreview, ClosingPreview, InvestorPreview, PlanPreview } from '../api';
import type { Problem } from '../wire';
import { NoticeBody } from './notice';
import { PlannedTrades } from './plan_preview';
import { ServerLines, ServerText } from './server_text';
import { ErrorNotice } from './shown';

export type Previewed = BookingPreview | ClosingPreview | InvestorPreview | PlanPreview;
export type PreviewRequest = { path: `/${string}/preview`; body: object };

export function Preview({ answer, problem }: { answer?: Previewed; problem?: Problem }): JSX.Element {
  if (problem) return <ErrorNotice problem={problem} />;
  if (!answer) return <p className="muted">Preparing the preview…</p>;
  if ('trades' in answer) return <PlannedTrades of={answer} />;
  return (
    <>
      {('notice' in answer ? [] : answer.questions).map((question) => (
        <p key={question} role="alert">
          <strong>
            <ServerText of={question} />
          </strong>
        </p>
      ))}
      <p className="muted">Nothing is recorded yet. The result would be:</p>
      <section className="fields" aria-label="Preview">
        {'notice' in answer ? <NoticeBody of={answer.notice} /> : <ServerLines of={answer.lines} />}
      </section>
      {'investment' in answer && answer.investment && <PlannedTrades of={answer.investment} />}
    </>
  );
}
