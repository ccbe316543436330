// A sentence from the server, in the console's words.
import { dialog_text } from '../dialog_text';
import { capitalized, sentence } from '../rules';
import { DatedText } from './calendar';
import { useNames, useSubscriptionTitles } from './investor_name';

export function ServerText({ of }: { of: string }): JSX.Element {
  const text = capitalized(dialog_text(of, useNames(), useSubscriptionTitles()));
  return <DatedText of={/[:?!]$/.test(text) ? text : sentence(text)} />;
}

export function ServerLines({ of, className }: { of: string[]; className?: string }): JSX.Element {
  return (
    <>
      {of
        .filter((line) => line && !line.startsWith('Next step: ')) // the row of the transfer has a button for it
        .map((line, index) => (
          <p key={index} className={className}>
            <ServerText of={line} />
          </p>
        ))}
    </>
  );
}
