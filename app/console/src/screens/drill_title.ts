// The display title of a drill: its name, capitalized and without hyphens.
export const drill_title = (name: string): string => `${name[0]?.toUpperCase()}${name.slice(1).replace(/-/g, ' ')}`;
