// Fields for passwords and codes, and the display of a secret.
import './credentials.css';
import qrcode from 'qrcode-generator';
import { useMemo, useState } from 'react';

type FieldProps = { value: string; set: (value: string) => void; children: string };

export const PasswordField = ({ value, set, children, fresh }: FieldProps & { fresh?: boolean }): JSX.Element => (
  <label>
    {children}
    <input
      type="password"
      value={value}
      onChange={(event) => set(event.target.value)}
      autoComplete={fresh ? 'new-password' : 'current-password'}
      minLength={8}
      required
    />
  </label>
);

export const CodeField = ({ value, set, children, focus }: FieldProps & { focus?: boolean }): JSX.Element => (
  <label>
    {children}
    <input
      value={value}
      onChange={(event) => set(event.target.value)}
      autoComplete="one-time-code"
      autoFocus={focus}
      spellCheck={false}
      required
    />
  </label>
);

export function CopyButton({ text }: { text: string }): JSX.Element | null {
  const [copied, set_copied] = useState(false);
  if (!navigator.clipboard) return null;
  return (
    <button type="button" onClick={() => void navigator.clipboard.writeText(text).then(() => set_copied(true))}>
      {copied ? 'Copied' : 'Copy'}
    </button>
  );
}

export const Secret = ({ label, text }: { label: string; text: string }): JSX.Element => (
  <div className="row">
    <input className="secret" aria-label={label} value={text} readOnly onFocus={(event) => event.target.select()} />
    <CopyButton text={text} />
  </div>
);

function qr_drawing(text: string): { size: number; path: string } {
  const margin = 4; // scanners need this quiet zone
  const code = qrcode(0, 'M');
  code.addData(text);
  code.make();
  const count = code.getModuleCount();
  let path = '';
  for (let row = 0; row < count; row++)
    for (let column = 0; column < count; column++)
      if (code.isDark(row, column)) path += `M${column + margin} ${row + margin}h1v1h-1z`;
  return { size: count + 2 * margin, path };
}

export function QrCode({ text }: { text: string }): JSX.Element {
  const { size, path } = useMemo(() => qr_drawing(text), [text]);
  return (
    <svg className="qr" viewBox={`0 0 ${size} ${size}`} shapeRendering="crispEdges" role="img" aria-label="QR code">
      <path d={path} />
    </svg>
  );
}
