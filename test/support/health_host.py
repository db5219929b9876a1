"""wardom-health on a host of plain files, with libvirt's test driver and a wardomd that is none."""

import json
import pathlib
import subprocess
import time

from fake_daemon import FakeDaemon

CONFIG = """
[cluster]
name = "test"
key_file = "/nowhere"
[volume]
path = "/dev/null"
[health]
{health}
[[domain]]
name = "d1"
id = 1
[[host]]
name = "n1"
id = 1
domain = "d1"
mgmt = "10.77.1.1"
storage = "10.77.2.1"
"""
GUEST = """<domain type="test"><name>g{0}</name><uuid>00000000-0000-4000-8000-{0:012}</uuid>
<memory>65536</memory><os><type>hvm</type></os></domain>"""


class HealthHost:
    def __init__(self, program, folder, health="", guests=2):
        self.program, self.path = program, pathlib.Path(folder)
        self.process = self.daemon = None
        self.guidance = {}
        for name in ("run", "root/sys", "root/proc", "root/dev"):
            (self.path / name).mkdir(parents=True)
        self.configure(health)
        self.put(
            "node.xml", f"<node>{''.join(GUEST.format(i + 1) for i in range(guests))}</node>"
        )
        self.put("smartctl", "#!/bin/sh\necho '{\"devices\": []}'\n", 0o755)

    def put(self, name, text, mode=0o644):
        """As a whole: the collector may be reading it."""
        path = self.path / name
        path.parent.mkdir(parents=True, exist_ok=True)
        new = self.path / "new"
        new.write_text(text)
        new.chmod(mode)
        new.replace(path)

    def configure(self, health):
        self.put("wardom.toml", CONFIG.format(health=health))

    def command(self, *more):
        places = {
            "config": "wardom.toml",
            "socket": "sock",
            "state-dir": "lib/health",
            "run-dir": "run",
            "root": "root",
            "smartctl": "smartctl",
        }
        return [
            self.program,
            "--host=n1",
            f"--libvirt-uri=test://{self.path}/node.xml",
            *(f"--{flag}={self.path / name}" for flag, name in places.items()),
            *more,
        ]

    def serve(self):
        self.daemon = FakeDaemon(
            self.path / "sock", lambda request: {"ok": True, "result": self.guidance}
        )

    def start(self, env=None):
        with (self.path / "log").open("a") as log:
            self.process = subprocess.Popen(self.command(), stderr=log, env=env or {})

    def stop(self):
        self.process.terminate()
        return self.process.wait(60)

    def close(self):
        if self.process:
            self.process.kill()
            self.process.wait()
        if self.daemon:
            self.daemon.close()

    def log(self):
        return (self.path / "log").read_text()

    def until(self, what, probe, limit_s=60):
        deadline = time.monotonic() + limit_s
        while not (found := probe()):
            if time.monotonic() > deadline or self.process.poll() is not None:
                last = json.dumps(self.daemon.requests[-1:]) if self.daemon else ""
                raise AssertionError(f"never: {what}\n{last}\n{self.log()}")
            time.sleep(0.02)
        return found

    def report(self, what, probe=lambda report: True):
        """The first one from now on that `probe` accepts."""
        before = len(self.daemon.requests)
        return self.until(what, lambda: next(filter(probe, self.daemon.requests[before:]), None))
