"""The Ansible module wardom.ha.guest, on top of `wardomctl guest apply`."""

from __future__ import annotations

import json
from typing import Any

from ansible.module_utils.basic import AnsibleModule

DOCUMENTATION = """
module: guest
short_description: Protect a libvirt guest with Wardom, and set its rules
description:
  - Run it on any one host of the guest's domain.
  - A rule that is left out gets its default. C(wardomctl guest set --help) explains each.
attributes:
  check_mode: {description: Shows what would change., support: full}
  diff_mode: {description: Shows the rules that change., support: full}
options:
  name: {description: The guest's name or UUID in libvirt., type: str, required: true}
  state:
    description: An unprotected guest keeps running.
    type: str
    choices: [protected, unprotected]
    default: protected
  priority: {description: Higher starts first., type: int}
  isolation: {description: What happens to it while its host is isolated., type: str}
  on_crash: {description: What happens when it crashes., type: str}
  on_io_error: {description: What happens when an I/O error pauses it., type: str}
  on_shutdown: {description: What happens when it shuts down from inside., type: str}
  prefer: {description: Hosts that it goes to first., type: list, elements: str}
  avoid: {description: Hosts that it never goes to., type: list, elements: str}
  apart: {description: Anti-affinity groups., type: list, elements: str}
  soft: {description: Whether it runs beside its apart groups rather than wait., type: bool}
  apart_by: {description: A prefix of host labels to keep it apart by., type: str}
  together: {description: The group that it shares a host with., type: str}
  labels: {description: Labels that its host must have., type: list, elements: str}
  after: {description: Protected guests that start before it., type: list, elements: str}
  up_when: {description: When it counts as up., type: str}
  alive_when: {description: What shows that it does not hang., type: str}
  on_hang: {description: What happens when it hangs., type: str}
  max_pause: {description: The longest pause that a migration aims for., type: str}
  post_copy: {description: Whether it may migrate by post-copy., type: bool}
  pinned: {description: Whether balancing leaves it where it is., type: bool}
  storage_fence: {description: Whether it may restart once Ceph bars its host., type: bool}
  waive: {description: Obstacles to accept when it is first protected., type: list, elements: str}
author: The Wardom maintainers
"""

EXAMPLES = """
- wardom.ha.guest:
    name: db1
    priority: 10
    apart: [db]
  run_once: true
"""

RULES: dict[str, dict[str, str]] = {
    "priority": {"type": "int"},
    **{key: {"type": "str"} for key in (
        "isolation", "on_crash", "on_io_error", "on_shutdown", "up_when", "max_pause",
        "apart_by", "together", "alive_when", "on_hang")},
    **{key: {"type": "list", "elements": "str"} for key in (
        "prefer", "avoid", "apart", "labels", "after", "waive")},
    **{key: {"type": "bool"} for key in ("post_copy", "pinned", "soft", "storage_fence")},
}


def wardomctl(module: AnsibleModule, *words: str, stdin: str | None = None) -> Any:
    program = module.get_bin_path("wardomctl", required=True)
    code, out, err = module.run_command([program, "guest", words[0], "--json", *words[1:]],
                                        data=stdin, expand_user_and_vars=False)
    if code != 0:
        module.fail_json(msg=err.strip(), rc=code)
    return json.loads(out)


def protect(module: AnsibleModule) -> None:
    # JSON's strings, numbers and lists are also TOML's.
    lines = [f"{key} = {json.dumps(module.params[key], ensure_ascii=False)}"
             for key in ("name", *RULES) if module.params[key] is not None]
    result = wardomctl(module, "apply", *(["--dry-run"] if module.check_mode else []), "-",
                       stdin="\n".join(["[[guest]]", *lines]))
    diff = [{"before": {"protected": not change["protects"], **change["before"]},
             "after": {"protected": True, **change["after"]}} for change in result["changes"]]
    module.exit_json(changed=bool(result["changed"]), diff=diff)


def unprotect(module: AnsibleModule) -> None:
    name = module.params["name"]
    protected = any(name in (guest["name"], guest["uuid"]) for guest in wardomctl(module, "export"))
    if protected and not module.check_mode:
        wardomctl(module, "unprotect", "--", name)
    module.exit_json(changed=protected,
                     diff={"before": {"protected": protected}, "after": {"protected": False}})


def main() -> None:
    module = AnsibleModule(supports_check_mode=True, argument_spec={
        "name": {"type": "str", "required": True},
        "state": {"type": "str", "choices": ["protected", "unprotected"], "default": "protected"},
        **RULES})
    (protect if module.params["state"] == "protected" else unprotect)(module)


if __name__ == "__main__":
    main()
