// What people call a drill: its name, without hyphens.
export const drill_title = (name: string): string => `${name[0]?.toUpperCase()}${name.slice(1).replace(/-/g, ' ')}`;
