// All tests in one process, so that ccxt is loaded once.
import "./bars.js";
import "./books.js";
import "./markets.js";
import "./mishaps.js";
import "./orders.js";
import "./setup.js";
import "./stops.js";
import "./untested.js";
import "./catch_up.js";
