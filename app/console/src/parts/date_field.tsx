// An input for a calendar date. Its value is an ISO date, such as 2024-01-02, or empty.
type Props = { value: string; set: (value: string) => void; children: string };

export const DateField = ({ value, set, children }: Props): JSX.Element => (
  <label>
    {children}
    <input type="date" max="2200-01-01" value={value} onChange={(event) => set(event.target.value)} />
  </label>
);
