"""The Ansible module wardom.ha.guest_state."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.wardom.ha.plugins.module_utils.wardomctl import (
    end_check_before_setup,
    wardomctl,
)

DOCUMENTATION = """
module: guest_state
short_description: Start, stop or migrate a guest that Wardom protects
description:
  - Run it on any one host of the guest's domain.
attributes:
  check_mode: {description: Shows what would change., support: full}
  diff_mode: {description: Shows the state and the host., support: full}
options:
  name: {description: The guest's name or UUID in libvirt., type: str, required: true}
  state: {description: Whether it runs., type: str, choices: [started, stopped], default: started}
  host: {description: Where it is to run. One that runs elsewhere migrates live., type: str}
  force: {description: Stop it without a shutdown., type: bool, default: false}
author: The Wardom maintainers
"""

EXAMPLES = """
- wardom.ha.guest_state:
    name: db1
    host: n2
  run_once: true
"""


def main() -> None:
    module = AnsibleModule(supports_check_mode=True, argument_spec={
        "name": {"type": "str", "required": True},
        "state": {"type": "str", "choices": ["started", "stopped"], "default": "started"},
        "host": {"type": "str"},
        "force": {"type": "bool", "default": False}})
    end_check_before_setup(module)
    name, state, host = (module.params[key] for key in ("name", "state", "host"))
    guest = wardomctl(module, "guest show", "--", name)
    if host:
        wardomctl(module, "host show", "--", host)
    runs = (guest["state"] in ("running", "paused", "migrating")
            or guest.get("condition") == "unconfirmed")
    command: list[str] = []
    if state == "stopped":
        if guest["wanted"] != "stopped" or runs or guest["state"] == "yielding":
            command = ["guest stop", *(["--force"] if module.params["force"] else []), "--", name]
    elif not runs:
        command = ["guest start", *([f"--on={host}"] if host else []), "--", name]
    elif host and host != guest["owner"]:
        command = ["guest migrate", "--", name, host]
    if command and not module.check_mode:
        wardomctl(module, *command)
    module.exit_json(changed=bool(command), diff={
        "before": {"state": "started" if runs else "stopped", "host": guest["owner"]},
        "after": {"state": state, "host": host or guest["owner"]}})


if __name__ == "__main__":
    main()
