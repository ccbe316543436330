// The start of a detail page's heading, which leads back to its list.
export const Breadcrumb = ({ href, title }: { href: string; title: string }): JSX.Element => (
  <>
    <a className="muted" href={href}>
      {title}
    </a>{' '}
    <span className="faint">/</span>{' '}
  </>
);
