"""A departing investor's final statement and its supplements, a repeated closure, and the privacy of pending transfers."""

import json
import socketserver
import threading
from unittest import mock

import final_payout_test
import lifecycle_test
from support import main


class FinalStatements(lifecycle_test.Fund):
    day, book = final_payout_test.FinalPayouts.day, final_payout_test.FinalPayouts.book

    def setUp(self) -> None:
        super().setUp()
        self.broker = broker = socketserver.ThreadingTCPServer(("127.0.0.1", 0), final_payout_test.DatedBroker)
        broker.daemon_threads, broker.cash, broker.spy, broker.session = True, "0", "0", None
        self.addCleanup(broker.server_close)
        self.addCleanup(broker.shutdown)
        threading.Thread(target=broker.serve_forever, daemon=True).start()
        self.open(replace=[("\nvenue:", f"\nvenue:\n  address: 127.0.0.1:{broker.server_address[1]}\n  #")])
        self.eventually(lambda: broker.session)
        self.run_line("reconcile")
        self.day("2026-03-02")
        self.book("investor deposit ann 100000", 100000)
        self.run_line("reconcile")

    def close_with_reserve(self) -> None:
        self.book("investor deposit cy 1000", 1000)
        self.book("fact charge 37000 --investor cy", -37000)
        self.day("2026-03-12")
        self.book("investor deposit cy 40000", 40000)
        self.assertNotRegex(self.run_line("investor close cy --yes"), "repeat|again")
        self.book("reconcile", -3850)

    def release_reserve(self) -> int:
        self.run_line("investor release-reserve cy")
        self.eventually(lambda: self.json("transfer list cy"))
        return self.json("transfer list cy")[0]["number"]

    def test_the_final_statement_shows_a_reserve_and_its_later_payout_gets_a_supplement(self) -> None:
        self.close_with_reserve()
        for extension in ("txt", "csv", "html"):
            self.assertRegex((self.folder / f"statements/cy/final-2026-03-12.{extension}").read_text(),
                             "eserved for unposted costs.*150")
        self.day("2026-04-02")
        self.run_line("period close 2026-03")
        sealed = self.run_line("statement cy --period 2026-03")
        self.assertNotIn("reserve", sealed)
        number = self.release_reserve()
        name = f"statements/cy/supplement-{number}"
        self.assertIn(name, self.run_line(f"transfer sent {number}"))
        supplement = (self.folder / f"{name}.txt").read_text()
        self.assertIn("closed on 2026-03-12", supplement)
        self.assertIn("a further payout of 150.00 USD was booked on 2026-04-02", supplement)
        self.assertEqual(self.run_line("statement cy --period 2026-03"), sealed)
        self.assertEqual(self.json("investor close cy --yes")["paid"], "0")

    def test_closing_an_investor_again_reports_a_supplementary_payout_as_paid_only_once(self) -> None:
        self.close_with_reserve()
        number = self.release_reserve()
        results = [self.json(f"investor close cy --yes --key {key}") for key in ("second", "second", "third")]
        self.assertEqual([(row["paid"], row["transfer"], row["unsent"]) for row in results],
                         [("150", number, []), ("150", number, []), ("0", 0, [{"transfer": number, "amount": "150"}])])
        self.assertIn(f"transfer {number}", self.run_line("investor close cy --yes"))
        self.assertIn("UNKNOWN_INVESTOR", self.refused("investor", "close", "nobody", "--yes"))

    def test_closing_an_investor_again_waits_for_a_supplementary_payout_in_progress(self) -> None:
        self.close_with_reserve()
        held: list[dict] = []
        with mock.patch.object(self.broker.session, "send", lambda **line: held.append(line)):
            self.run_line("investor release-reserve cy")
            self.assertIn("a later payout is under way",
                          self.run_tally(*"investor close cy --yes --wait 0 --key second --data data".split()).stderr)
        for line in held:
            self.broker.session.send(**line)
        self.assertEqual(self.json("investor close cy --yes --key second")["paid"], "150")

    def test_an_investor_sees_no_pending_transfer_of_another(self) -> None:
        self.run_line("investor deposit zoe 4321")
        self.serve("ada", "anna")
        self.assertNotIn("zoe", self.ok("anna", "withdrawals", {"investor": "ann", "amount": "100"}))
        self.eventually(lambda: len(json.loads(self.ok("ada", "transfers?open=true"))["rows"]) == 2)
        for path in ("transfers", "actors/reconciliation/demo/history"):
            self.assertIn("zoe", self.ok("ada", path))
        for path in ("transfers", "transfers?investor=zoe", "entries", "actors/reconciliation/demo/history",
                     "investors/ann/timeline", "alerts", "investors", "/status"):
            self.assertNotRegex(self.request("anna", path)[1], '"4321"|4,321')


if __name__ == "__main__":
    main()
