// Checks that apply to every screen: the serious findings of axe-core, and content that does not fit.
import axe from 'axe-core';

/** One line for each element with a serious or critical accessibility violation. */
export async function accessibility_problems(page) {
  if (!(await page.evaluate(() => 'axe' in window))) await page.evaluate(axe.source);
  const { violations, passes } = await page.evaluate(async () => {
    const result = await window.axe.run({ resultTypes: ['violations'] });
    return { violations: result.violations, passes: result.passes.length };
  });
  if (passes === 0) return ['axe-core checked nothing'];
  return violations
    .filter(({ impact }) => impact === 'serious' || impact === 'critical')
    .flatMap(({ id, nodes }) => nodes.map(({ html, failureSummary }) => `${id}: ${html.slice(0, 160)} ${failureSummary}`));
}

/** Describes a page that scrolls sideways, and each table that extends beyond its section. */
export function layout_problems(page) {
  return page.evaluate(() => {
    const { scrollWidth, clientWidth } = document.documentElement;
    const problems = scrollWidth > clientWidth ? [`the page is ${scrollWidth} px wide in a window of ${clientWidth} px`] : [];
    for (const table of document.querySelectorAll('main table')) {
      const section = table.closest('section, aside, main');
      let scrolls = false;
      for (let box = table; box !== section; box = box.parentElement) scrolls ||= getComputedStyle(box).overflowX !== 'visible';
      const excess = Math.floor(table.getBoundingClientRect().right - section.getBoundingClientRect().right);
      if (!scrolls && excess > 0) problems.push(`the table ${table.ariaLabel ?? ''} extends ${excess} px beyond its section`);
    }
    return problems;
  });
}
