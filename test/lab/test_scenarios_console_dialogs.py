"""The console's dialogs when guests share a name, fail, or change while a person reads."""

from __future__ import annotations

import datetime
import re

from console_support import ConsoleCase
from scenario_support import eventually, slow
from test_scenarios_shutdown import SHUTDOWN

CLOSED_DAY = (datetime.date.today() + datetime.timedelta(days=3)).strftime("%a")
LOCAL_DISK = "/var/lib/own.img"
LOCAL_GUEST = f"""<domain type='qemu'><name>g1</name><memory>16384</memory>
<os><type>hvm</type></os><devices><disk type='file'><driver name='qemu' type='raw'/>
<source file='{LOCAL_DISK}'/><target dev='hda'/></disk></devices></domain>"""
COUNT_REQUESTS = """top.asked = [];
const open = cockpit.channel;
cockpit.channel = (options) => {
  const channel = open(options), send = channel.send;
  channel.send = (line) => {
    top.asked.push(JSON.parse(new TextDecoder().decode(line)).do);
    return send.call(channel, line);
  };
  return channel;
};"""
SECOND_CLICK = """return arguments[0].dispatchEvent(
    new MouseEvent("click", {detail: 2, bubbles: true, cancelable: true}))"""


@slow
class Dialogs(ConsoleCase):
    up_words = ("--hosts", "3", "--guests", "3", "--health", "act",
                "--migration", f'windows=["{CLOSED_DAY}"]')

    def reset(self) -> None:
        def is_healthy() -> bool:
            hosts = self.cluster.ctl("n1", "health")["hosts"]
            if next(host for host in hosts if host["name"] == "n2")["state"] == "healthy":
                return True
            self.cluster.run("n1", "wardomctl", "host", "clear", "n2")
            return False

        # A host that is being evacuated would send its guest away again.
        eventually("n2 is healthy", is_healthy, explain=self.cluster.picture)
        self.cluster.bring_home()

    def guest(self, *words: str) -> None:
        self.cluster.must("n1", "wardomctl", "guest", *words)

    def await_place(self, guest: str, *hosts: str) -> None:
        eventually(f"{guest} runs on one of {hosts}", lambda: self.cluster.truth()[guest][
            "running_on"] in [[host] for host in hosts], explain=self.browser.text)

    def test_a_crashed_guest_is_retried_on_the_chosen_host(self) -> None:
        browser = self.browser
        self.guest("set", "g2", "--on-crash", "leave")
        self.log_in("operator1", "/domain")
        self.cluster.must("n2", "sh", "-c", "kill -KILL $(cat /run/libvirt/qemu/g2.pid)")
        self.await_row("Guests", Guest="g2", State="down")
        browser.click("button", "Retry g2")
        dialog = browser.find("dialog", "Retry g2?")
        self.assertFalse(browser.script(SECOND_CLICK, browser.find("button", "Retry", dialog)),
                         "the second half of a double click confirms nothing")
        browser.click("option", "n3", dialog)
        browser.click("button", "Retry", dialog)
        browser.wait_text("g2 runs on n3")
        self.await_place("g2", "n3")

    def test_a_dialog_notices_what_others_do_meanwhile(self) -> None:
        browser = self.browser
        self.log_in("operator1", "/guest?name=g1")
        browser.click("button", "Edit rules")
        browser.click("checkbox", "n2", browser.find("group", "Prefer"))
        self.guest("set", "g1", "--prefer", "n3")
        browser.click("button", "Save")
        browser.wait_text("Prefer is now n3")
        self.assertEqual(self.cluster.ctl("n1", "guest", "show", "g1")["prefer"], ["n3"])
        browser.click("button", "Cancel")

        browser.click("button", "Migrate")
        dialog = browser.find("dialog", "Migrate g1?")
        browser.wait_text("from n1 to")
        self.guest("migrate", "g1", "n2")
        browser.wait_text("g1 is no longer on n1")
        browser.click("option", "n2", dialog)
        browser.wait_text("It is on n2 already")
        self.assertTrue(browser.is_disabled(browser.find("button", "Migrate", dialog)))

    def test_only_an_admin_waives_and_namesakes_are_told_apart(self) -> None:
        browser, cluster = self.browser, self.cluster
        cluster.must("n2", "truncate", "--size=1M", LOCAL_DISK)
        cluster.must("n2", "virsh", "define", "/dev/stdin", stdin=LOCAL_GUEST)
        uuid = cluster.must("n2", "virsh", "domuuid", "g1").strip()
        eventually("n1 finds it", lambda: uuid in cluster.run(
            "n1", "wardomctl", "guest", "check", "g1").stderr)

        self.log_in("operator1", "/guest?name=other")
        browser.click("button", "Protect a guest")
        browser.wait_text("No unprotected guest is called other")
        browser.click("option", "g1")
        browser.wait_text("A waiver needs the role admin")
        self.assertEqual(browser.all("checkbox"), [])
        self.assertTrue(browser.is_disabled(browser.find("button", "Protect")))

        self.log_in("admin1", "/domain")
        browser.click("button", "Protect a guest")
        browser.click("checkbox", f"Waive file:{LOCAL_DISK}")
        browser.click("button", "Protect")
        browser.wait_text("g1 is protected")
        self.assertEqual(cluster.ctl("n2", "guest", "show", uuid)["waived"], [f"file:{LOCAL_DISK}"])

        name = f"g1 ({uuid[:8]})"
        browser.find("button", f"Start {name}")
        self.open("/guest?name=g3", "Guest g3")
        browser.click("button", "Edit rules")
        browser.click("checkbox", name)
        browser.click("button", "Save")
        browser.wait_text("The rules of g3 are saved")
        self.open(f"/guest?name=g1&uuid={uuid}", "Guest g1")
        browser.click("button", "Unprotect")
        browser.click("button", "Unprotect", browser.find("dialog", f"Unprotect {name}?"))
        browser.wait_text("is no longer protected")
        cluster.must("n2", "virsh", "undefine", uuid)
        self.assertEqual(cluster.ctl("n1", "guest", "show", "g3")["after"], [uuid])
        self.assert_all_untouched()

    def test_a_queued_migration_is_shown_and_an_idle_page_asks_seldom(self) -> None:
        browser = self.browser
        self.log_in("operator1", "/migrations")
        browser.wait_text("No guest is migrating")
        browser.script(COUNT_REQUESTS)
        asked = browser.wait("twelve looks at the domain", lambda: (
            names := browser.script("return top.asked")).count("domain") >= 12 and names)
        self.assertLessEqual(asked.count("migration-list"), 3, asked)

        self.guest("migrate", "g2", "n3", "--in-window", "--detach")
        self.assertIn("window", self.await_row("Queued migrations", Guest="g2")["Waits for"])
        browser.click("button", "Cancel migration of g2")
        browser.click("button", "Cancel migration", browser.find("dialog"))
        self.await_row("Recent migrations", Guest="g2", Result="cancelled")
        self.assert_all_untouched()

    def test_the_end_of_a_maintenance_and_an_evacuation_for_health(self) -> None:
        browser, cluster = self.browser, self.cluster
        self.log_in("operator1", "/host?name=n3")
        cluster.must("n1", "wardomctl", "host", "maintenance", "on", "n3")
        self.await_place("g3", "n1", "n2")
        browser.click("button", "End maintenance")
        dialog = browser.find("dialog", "End maintenance of n3?")
        browser.click("checkbox", "Bring its guests back", dialog)
        browser.click("button", "End maintenance", dialog)
        browser.wait_text("ended, guests return; begun by root")

        self.open("/health", "Health")
        browser.wait_text("Mode act: Wardom quarantines")
        cluster.lab("ail", "n2", "fan")
        browser.wait_text("Wardom migrates its guests away")
        browser.go("/migrations")
        self.await_row("Recent migrations", Guest="g2", Result="done", By="Wardom, for health")
        self.await_place("g2", "n1", "n3")
        cluster.lab("ail", "n2", "fan", "clear")
        self.open("/host?name=n2", "Host n2")
        browser.wait_text(re.compile(r"Health\s+(evacuating|quarantined|watch|healthy)\s+Findings"))


@slow
class ArmAfterAShutdown(ConsoleCase):
    up_words = ("--hosts", "3", "--guests", "1")

    def test_the_page_and_the_dialog_say_that_it_ends_the_shutdown(self) -> None:
        browser = self.browser
        self.log_in("admin1", "/domain")
        self.cluster.run("n1", "wardomctl", *SHUTDOWN, "--guests-only")
        browser.wait_text("Shut down: guests stay off")
        browser.click("button", "Arm")
        browser.wait_text("This ends the shutdown of the domain")
        browser.click("button", "Arm", browser.find("dialog", re.compile(r"Arm .*\?")))
        eventually("g1 runs again", lambda: self.cluster.truth()["g1"]["running_on"], 60.0)
