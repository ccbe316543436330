// The colour theme switch: system default, light or dark.
import { useEffect, useState } from 'react';

const themes = ['system', 'light', 'dark'] as const;
type Theme = (typeof themes)[number];
const theme_labels: Record<Theme, string> = { system: 'System default', light: 'Light', dark: 'Dark' };

const stored_theme = (): Theme => themes.find((theme) => theme === localStorage.getItem('theme')) ?? 'system';

export function ThemeButton(): JSX.Element {
  const [theme, set_theme] = useState<Theme>(stored_theme);
  useEffect(() => {
    if (theme === 'system') delete document.documentElement.dataset.theme;
    else document.documentElement.dataset.theme = theme;
    localStorage.setItem('theme', theme);
  }, [theme]);
  const next = themes[(themes.indexOf(theme) + 1) % themes.length] ?? 'system';
  return (
    <button
      className="quiet"
      onClick={() => set_theme(next)}
      title={`Theme: ${theme_labels[theme]}. Click to switch to ${theme_labels[next]}.`}
    >
      {theme === 'system' ? 'Auto' : theme_labels[theme]}
    </button>
  );
}
