// A sentence from the server, with its dates formatted.
import { capitalized, sentence } from '../rules';
import { DatedText } from './calendar';

export const ServerText = ({ of }: { of: string }): JSX.Element => (
  <DatedText of={capitalized(/[:?!]$/.test(of) ? of : sentence(of))} />
);

export const ServerLines = ({ of, className }: { of: string[]; className?: string }): JSX.Element => (
  <>
    {of.filter(Boolean).map((line, index) => (
      <p key={index} className={className}>
        <ServerText of={line} />
      </p>
    ))}
  </>
);
