"""A host whose BMC is dead and whose PDUs are alive."""

from __future__ import annotations

import argparse
import time
from typing import Any

from labkit import pdu_config
from labkit.layout import PDU_PASSWORD

from .convergence import TIMES
from .hang import POWER_OFF_AFTER_S, STACKS, decider_of, verdict_time
from .lab import RECOVERY_LOOK_S, Lab, guests_by_host, summary, tell, wait_until
from .monitor_cost import target

FAULTS = ("pull", "hang")
# The stock stack tries the dead BMC first, to its timeouts.
LIMIT_S = 300.0
SLACK_S = 1.0


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--hosts", type=int, default=4)
    parser.add_argument("--stacks", nargs="+", choices=STACKS, default=STACKS)
    parser.add_argument("--faults", nargs="+", choices=FAULTS, default=FAULTS)
    parser.add_argument("--rounds", type=int, default=2, help="labs of each fault and stack")


def agent_times(lab: Lab, asker: str, victim: str) -> dict[str, float]:
    """The agent alone, on one outlet of the dead host: a real power-off, and a reading."""
    lines = {**pdu_config.parameters("a"), "password": PDU_PASSWORD, "plug": victim[1:]}
    request = "".join(f"{name}={value}\n" for name, value in lines.items())
    # With the host's other outlet on, the power-off costs no time for the lab to end the host.
    lab.run("pdu", victim, "on")
    times = {}
    for action in ("off", "status"):
        script = f"s=$(date +%s%N); {pdu_config.AGENT} >/dev/null; echo $(($(date +%s%N) - s))"
        times[action] = int(lab.run("exec", asker, "sh", "-c", script,
                                    stdin=f"{request}action={action}\n")) / 1e9
    return times


def one_lab(stack: str, hosts: int, fault: str) -> dict[str, float]:
    token, coefficient = TIMES["corosync"]
    with Lab(stack, hosts, hosts, "--pdu", "--profile", "default", "--post-s", "30", "--token",
             str(token), "--token-coefficient", str(coefficient)) as lab:
        by_host = guests_by_host(lab)
        decider = decider_of(lab)
        victim = max(set(by_host) - {decider})
        if fault == "hang":
            lab.run("bmc", victim, "down")
        before = time.time()
        lab.run(fault, victim)
        began = min(event["t_ms"] / 1000 for event in lab.events()
                    if event["event"] in ("hang", "power cut") and event["t_ms"] / 1000 >= before)

        def starts() -> dict[str, float]:
            return {event["guest"]: event["t_ms"] / 1000 for event in lab.events()
                    if event["event"] == "boot changed" and event["t_ms"] / 1000 > began}

        wait_until(f"recovery of {victim}", LIMIT_S, lambda: by_host[victim] <= set(starts()),
                   look_s=RECOVERY_LOOK_S)
        if any(event["event"] == "two writers" for event in lab.events()):
            raise RuntimeError("two writers: a guest ran on two hosts")
        took = {"verdict": verdict_time(lab, victim, began) - began,
                "first_guest": min(starts().values()) - began}
        tell(f"{stack}: {fault} of {victim}, verdict after {took['verdict']:.2f} s")
        if stack == "wardom":
            agent = agent_times(lab, decider, victim)
            own = agent["off"] + 2 * agent["status"]
            took |= {"agent_off": agent["off"], "agent_status": agent["status"], "agent": own,
                     "beyond_wait_and_agent": took["verdict"] - POWER_OFF_AFTER_S - own}
        return took


def pdu(options: argparse.Namespace) -> dict[str, Any]:
    """BMC dead, PDUs alive: Wardom against pacemaker + fence_ipmilan, then fence_netio."""
    if options.hosts < 3 or options.rounds < 1:
        raise RuntimeError("give --hosts of 3 or more, and --rounds of 1 or more")
    labs: dict[str, list[dict[str, float]]] = {stack: [] for stack in options.stacks}
    for fault in list(options.faults) * options.rounds:
        for stack, done in labs.items():
            done.append(one_lab(stack, options.hosts, fault))
    stacks = {stack: {stage: summary([lab[stage] for lab in done]) for stage in done[0]}
              for stack, done in labs.items()}
    result: dict[str, Any] = {
        "bench": "pdu", "hosts": options.hosts, "faults": list(options.faults),
        "power_off_after_s": POWER_OFF_AFTER_S,
        "measures": "seconds from the fault to Wardom's verdict or the end of Pacemaker's fencing, "
                    "and to a guest's first write elsewhere; agent: one power-off and the two "
                    "readings of the proof, run alone",
        "stacks": stacks}
    if "wardom" in stacks:
        result["targets"] = {"beyond_wait_and_agent_s": target(
            SLACK_S, stacks["wardom"]["beyond_wait_and_agent"]["max_s"])}
    if len(stacks) == len(STACKS):
        result["ratio_of_medians"] = round(stacks["stock"]["verdict"]["median_s"]
                                           / stacks["wardom"]["verdict"]["median_s"], 2)
    return result
