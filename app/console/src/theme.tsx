// The colour theme switch: system default, light or dark.
import { useEffect, useState } from 'react';

const themes = ['system', 'light', 'dark'] as const;
type Theme = (typeof themes)[number];
const words: Record<Theme, string> = { system: 'System default', light: 'Light', dark: 'Dark' };

const kept = (): Theme => themes.find((theme) => theme === localStorage.getItem('theme')) ?? 'system';

export function ThemeButton(): JSX.Element {
  const [theme, set_theme] = useState<Theme>(kept);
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
      title={`Theme: ${words[theme]}. Click to switch to ${words[next]}.`}
    >
      {theme === 'system' ? 'Auto' : words[theme]}
    </button>
  );
}
