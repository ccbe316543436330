"""A withdrawal in a closed market, on a real node."""

import json

from external_rig import ExternalTest
from support import main


class EveningWithdrawal(ExternalTest):
    def status_text(self) -> str:
        return self.run_tally("status", "--json", "--data", "data").stdout

    def test_a_pending_withdrawal_shows_why_it_waits_and_is_paid_in_full_after_a_crash(self) -> None:
        self.start_account()
        self.buy()
        route = self.broker.route
        self.broker.route = lambda verb, *rest: (409, {"error": "closed"}) if verb == "POST" else route(verb, *rest)
        command = "investor", "withdraw", "ann", 9000, "--immediate", "--key", "evening"
        self.eventually(lambda: "not paid yet (MARKET_CLOSED)" in self.node(*command))
        self.eventually(lambda: "9,000.00 by ann waits for the market to open" in self.status_text())
        self.assertEqual(json.loads(self.node("statement", "--json"))["investors"][0]["withdrawal_hold"], "MARKET_CLOSED")

        self.kill(self.node_process)
        self.broker.route = route
        self.start_node("data", "--profile", "profile.yaml")
        self.fill()
        self.eventually(lambda: "MONEY_TO_SEND" in self.status_text())
        self.assertIn("set aside 9,000.00", self.node(*command))
        self.assertNotRegex(self.status_text(), "WITHDRAWAL_WAITING|WITHDRAWAL_REDUCED|REDUCTION_UNFILLED")
        self.node("replay", "--verify")


if __name__ == "__main__":
    main()
