// A section that starts folded. Its content is rendered only while it is open, because it can have thousands of rows.
import { useState, type ReactNode } from 'react';

export function Disclosure({ title, children }: { title: string; children: ReactNode }): JSX.Element {
  const [open, set_open] = useState(false);
  return (
    <details onToggle={({ currentTarget }) => set_open(currentTarget.open)}>
      <summary>{title}</summary>
      {open && children}
    </details>
  );
}
