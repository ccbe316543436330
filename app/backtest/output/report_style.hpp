// The report's style sheet. It follows the reader's light or dark preference, fits a phone, and loads nothing.
#pragma once

namespace tally::backtest {

inline constexpr const char* report_style = R"css(
:root{--bg:#f5f6f8;--card:#fff;--ink:#16202c;--dim:#5f6c7e;--line:#e4e8ed;--accent:#2456c9;--price:#5b6778;--up:#1c5fc4;
--down:#b04a00;--amber:#a86400;--benchmark:#d98a1f;--gain:28,95,196;--loss:176,74,0;color-scheme:light dark}
@media(prefers-color-scheme:dark){:root{--bg:#0e1318;--card:#161d25;--ink:#e6ebf1;--dim:#93a1b3;--line:#27313c;--accent:#6fa0ff;
--price:#9aa8ba;--up:#7fb2ff;--down:#f59a4c;--amber:#ffb454;--benchmark:#e0a04a}}
*{box-sizing:border-box}
body{margin:0;background:var(--bg);color:var(--ink);
font:15px/1.5 system-ui,-apple-system,"Segoe UI",Roboto,"Liberation Sans","DejaVu Sans",sans-serif}
main{max-width:1240px;margin:0 auto;padding:32px 20px 48px;font-variant-numeric:tabular-nums}
.kicker{margin:0;color:var(--accent);font-size:12px;font-weight:600;letter-spacing:.08em;text-transform:uppercase}
h1{margin:2px 0 4px;font-size:30px;line-height:1.15;letter-spacing:-.01em;overflow-wrap:anywhere}
h2,figcaption b{margin:0 0 10px;font-size:16px}
.sub{margin:0 0 20px;color:var(--dim)}
code{font:12.5px ui-monospace,"SF Mono",Menlo,"DejaVu Sans Mono",monospace;overflow-wrap:anywhere}
section{background:var(--card);border:1px solid var(--line);border-radius:12px;padding:18px 20px;margin:0 0 16px;min-width:0}
.pair{display:flex;gap:0 16px}.pair>*{flex:1;min-width:0}
.up{color:var(--up)}.down{color:var(--down)}
.note,footer{color:var(--dim);font-size:13px}.note{margin:10px 0 0}

.notices{border-left:4px solid var(--amber)}
.notices ul{list-style:none;margin:0;padding:0;font-size:14px}
.notices li{display:flex;gap:12px;padding:7px 0;border-top:1px solid var(--line);overflow-wrap:anywhere}
.notices li b{flex:0 0 84px;color:var(--amber);font-size:12px;line-height:21px;letter-spacing:.04em;text-transform:uppercase}
.notices li.blocked b{color:var(--down)}.notices li span:first-letter{text-transform:uppercase}

.cards{display:grid;grid-template-columns:repeat(5,1fr);gap:1px;padding:0;overflow:hidden;background:var(--line)}
.card{background:var(--card);padding:14px 20px;min-width:0}
.card span,.card small{display:block;color:var(--dim);font-size:12px}
.card b{display:block;font-size:23px;font-weight:600;letter-spacing:-.01em;overflow-wrap:anywhere}

figure{margin:0 0 14px}figure:last-child{margin:0}
figcaption{display:flex;gap:2px 16px;align-items:baseline;flex-wrap:wrap;margin:0 0 10px}figcaption b{margin:0}
figcaption span{color:var(--dim);font-size:12.5px}
.plot{position:relative;margin-right:72px}
.plot svg{position:absolute;width:100%;height:100%;overflow:visible}
.plot svg *{vector-effect:non-scaling-stroke}
.grid{stroke:var(--line);fill:none}
.line{color:var(--accent)}.fall{color:var(--down)}.price{color:var(--price)}.benchmark{color:var(--benchmark)}
polyline{fill:none;stroke:currentColor;stroke-width:1.1;stroke-linejoin:round}polyline.line{stroke-width:1.8}
.part0{color:var(--accent)}.part1{color:var(--benchmark)}.part2{color:#1a9e77}.part3{color:#c9569f}.part4{color:#8a6fd6}
.part5{color:#d1493f}.part6{color:#2fa9c9}.part7{color:#8f9a27}polyline[class^=part]{stroke-width:1.6}
polygon{fill:currentColor;opacity:.2}polygon.line{opacity:.08}
.long{color:var(--up)}.short{color:var(--down)}.exit{color:var(--ink)}
.symbols{position:absolute;width:0;height:0}
path.long,path.short{fill:currentColor;stroke:var(--card);stroke-width:.6}
circle.exit{fill:var(--card);stroke:currentColor;stroke-width:1.2}
.plot .markers{pointer-events:none}.markers use{pointer-events:all}
.key{display:inline-block;width:14px;height:3px;margin-right:6px;background:currentColor;vertical-align:middle}
.key.long,.key.short{width:10px;height:9px;clip-path:polygon(50% 0,100% 100%,0 100%)}.key.short{transform:scaleY(-1)}
.key.exit{width:8px;height:8px;border:1.5px solid;border-radius:50%;background:none}
.readout{position:absolute;inset:0;display:flex}.readout i{flex:1;position:relative}
.readout i:hover{box-shadow:1px 0 var(--dim)}
.readout i:hover:after{content:attr(data-t);position:absolute;z-index:1;top:0;left:calc(100% + 8px);
padding:5px 9px;white-space:pre;border-radius:6px;background:var(--ink);color:var(--card);font-size:12px;font-style:normal;
pointer-events:none}
.readout i:nth-child(n+50):hover:after{left:auto;right:8px}
.y,.x{position:absolute;color:var(--dim);font-size:11.5px;white-space:nowrap}
.y{left:100%;padding-left:8px;transform:translateY(-50%)}
.xs{position:relative;height:20px;margin:4px 72px 0 0}.x{transform:translateX(-50%)}

.wide{overflow-x:auto}
table{border-collapse:collapse;width:100%;font-size:13.5px}
th,td{text-align:right;padding:6px 10px;border-bottom:1px solid var(--line);white-space:nowrap}
th{color:var(--dim);font-weight:500;font-size:12px}
th:first-child,td:first-child{text-align:left;padding-left:0}th:last-child,td:last-child{padding-right:0}
tbody tr:last-child td{border-bottom:0}
.text td,.text th{text-align:left;white-space:normal;overflow-wrap:break-word;vertical-align:top}
.months{table-layout:fixed;border-collapse:separate;border-spacing:2px}
.months th,.months td,.months tr>:last-child{border:0;padding:6px 0;text-align:center;border-radius:4px}
.months tbody th{color:var(--ink);font-weight:600;font-size:13px}.months .year{font-weight:700}
.gain{background:rgba(var(--gain),var(--a))}.loss{background:rgba(var(--loss),var(--a))}
.flat,.none{background:var(--bg);color:var(--dim)}
.stats{columns:3;column-gap:36px;font-size:13.5px}
.stats div{display:flex;justify-content:space-between;gap:12px;padding:5px 0;border-bottom:1px solid var(--line);
break-inside:avoid}
.stats span:first-child{color:var(--dim)}.stats span:last-child{white-space:nowrap}

@media(max-width:1100px){.stats{columns:2}.pair{display:block}}
@media(max-width:860px){.cards{grid-template-columns:1fr 1fr}.stats{columns:1}}
@media(max-width:600px){main{padding:18px 10px 32px}h1{font-size:24px}section{padding:14px;border-radius:10px}
.card{padding:11px 14px}.card b{font-size:19px}.plot,.xs{margin-right:54px}.plot{max-height:220px}.y{padding-left:5px}
.x{font-size:10.5px}.x.minor{display:none}.notices li{display:block}.notices li>*{display:block}
.months tr{display:grid;grid-template-columns:repeat(8,1fr);gap:2px;margin-bottom:6px;font-size:11.5px}
.months tr>:first-child,.months tr>:last-child{grid-row:1/3;display:grid;place-items:center}
.months tr>:first-child{grid-column:1}.months tr>:last-child{grid-column:8}
.months td{min-height:29px}.months thead th{padding:0}.months tbody th{font-size:12px}
.numbers{font-size:12px}.numbers th,.numbers td{padding:6px 5px}.numbers th{white-space:normal;font-size:11px}
path.long,path.short,circle.exit{transform:scale(.65)}}
@media print{body{background:#fff}section{break-inside:avoid}*{print-color-adjust:exact}}
)css";

}  // namespace tally::backtest
