// The result that a fact or a reversal would have, which the server computes on a copy of the account.
import { useEffect } from 'react';
import type { BookingPreview } from '../api';
import { below, useAsk } from '../ask';
import { capitalized, sentence } from '../rules';
import { Refused } from './shown';

export function Preview({ path, body }: { path: '/facts/preview' | '/reversals/preview'; body: object }): JSX.Element {
  const { run, answer, problem } = useAsk((key, text: string) => below<BookingPreview>(path, JSON.parse(text), key));
  const text = JSON.stringify(body);
  useEffect(() => {
    void run(text);
  }, [run, text]);
  if (problem) return <Refused problem={problem} />;
  if (!answer) return <p className="muted">Preparing the preview…</p>;
  return (
    <>
      {answer.questions.map((question) => (
        <p key={question} role="alert">
          <strong>{sentence(capitalized(question))}</strong>
        </p>
      ))}
      <p className="muted">Nothing is recorded yet. The result would be:</p>
      <ul className="plain" aria-label="Preview">
        {answer.lines.map((line) => (
          <li key={line}>{line}</li>
        ))}
      </ul>
    </>
  );
}
