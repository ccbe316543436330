// A YAML editor (CodeMirror) that shows each error below its line.
import CodeMirror from 'codemirror';
import 'codemirror/mode/yaml/yaml';
import 'codemirror/lib/codemirror.css';
import { useEffect, useRef } from 'react';
import './code_editor.css';

export type LineError = { line: number; message: string };
type Props = { label: string; text: string; change: (text: string) => void; errors: LineError[] };

function mark_error(editor: CodeMirror.Editor, { line, message }: LineError): () => void {
  const handle = editor.addLineClass(Math.max(0, Math.min(line, editor.lineCount()) - 1), 'wrap', 'has-error');
  const note = document.createElement('div');
  note.className = 'line-error';
  note.setAttribute('role', 'alert');
  note.textContent = `Line ${line}: ${message}`;
  const widget = editor.addLineWidget(handle, note);
  return () => {
    widget.clear();
    editor.removeLineClass(handle, 'wrap', 'has-error');
  };
}

export function CodeEditor({ label, text, change, errors }: Props): JSX.Element {
  const host = useRef<HTMLDivElement>(null);
  const editor = useRef<CodeMirror.Editor>();
  const on_change = useRef(change);
  on_change.current = change;
  useEffect(() => {
    const created = CodeMirror(host.current!, {
      value: text,
      mode: 'yaml',
      theme: 'console',
      lineNumbers: true,
      lineWrapping: true,
      viewportMargin: Infinity, // the page scrolls, not the editor
      inputStyle: 'textarea',
      screenReaderLabel: label,
      extraKeys: { Tab: false, 'Shift-Tab': false }, // Tab moves the focus. Ctrl-] and Ctrl-[ indent.
    });
    created.on('change', (_, { origin }) => origin === 'setValue' || on_change.current(created.getValue()));
    editor.current = created;
    return () => created.getWrapperElement().remove();
  }, []);
  useEffect(() => {
    if (editor.current!.getValue() !== text) editor.current!.setValue(text);
  }, [text]);
  useEffect(() => {
    const marks = errors.map((error) => mark_error(editor.current!, error));
    if (!editor.current!.hasFocus()) host.current!.querySelector('.line-error')?.scrollIntoView({ block: 'nearest' });
    return () => {
      for (const remove of marks) remove();
    };
  }, [errors]);
  return <div ref={host} className="code-editor" />;
}
