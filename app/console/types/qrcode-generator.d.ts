// The part of qrcode-generator that the page uses. Its own declarations need CommonJS imports.
export default function qrcode(
  version: 0,
  correction: 'M',
): {
  addData(text: string): void;
  make(): void;
  getModuleCount(): number;
  isDark(row: number, column: number): boolean;
};
