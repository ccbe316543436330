"""The alerts of a cluster node about its certificate, and about an account that it could not start."""

import shutil

from machines import MachinesTest, free_address
from service_rig import PROFILE
from support import main


class NodeAlerts(MachinesTest):
    def test_an_expiring_certificate_and_a_failed_start_raise_alerts_once_the_account_runs(self):
        self.write("profile.yaml", PROFILE.replace("{venue: example}", f"{{venue: example, address: '{free_address()}'}}"))
        self.on("a", f"cluster init --data data --name a --listen {free_address()} --profile ../profile.yaml")
        self.on("a", "certs rotate --authority data/authority --out data/certificates --days 3")
        self.boot("a")
        self.eventually(lambda: any(group["hosted"] for group in self.ask("a", "cluster_status")["groups"]))
        self.eventually(lambda: ("CERTIFICATE_EXPIRING", "a") in self.alerts("a"))
        self.lose("a")

        versions = self.home("a") / "data/config/demo/versions"
        shutil.rmtree(versions)
        versions.write_text("not a directory")
        self.boot("a")
        self.eventually(lambda: (self.home("a") / "data/log/node.log").read_text().count("cannot start the account") >= 5)
        versions.unlink()
        self.eventually(lambda: "HOSTING_FAILED" in dict(self.alerts("a")))


if __name__ == "__main__":
    main()
