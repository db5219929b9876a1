"""Redfish resources in the shapes that vendors give them, read from directories."""

from __future__ import annotations

import json
import unittest

from health_bmc_support import DriverCase, events, faults

ROOT = "/redfish/v1"
SYSTEM, CHASSIS = f"{ROOT}/Systems/a", f"{ROOT}/Chassis/a"


def link(path):
    return {"@odata.id": path}


def status(health="OK", state="Enabled", **more):
    return {"Health": health, "State": state, **more}


class Captures(DriverCase):
    def setUp(self):
        super().setUp()
        self.start_driver()
        self.resources = {}
        self.system = self.add(SYSTEM, "ComputerSystem", Status=status(),
                               Links={"Chassis": [link(CHASSIS)]})
        self.chassis = self.add(CHASSIS, "Chassis", Status=status())
        self.add(ROOT, "ServiceRoot", Systems=self.listed(f"{ROOT}/Systems", SYSTEM),
                 Chassis=self.listed(f"{ROOT}/Chassis", CHASSIS))

    def add(self, path, kind, **fields):
        self.resources[path] = {**link(path), "@odata.type": f"#{kind}.v1_0_0.{kind}",
                                "Id": path.rsplit("/", 1)[1], **fields}
        return self.resources[path]

    def listed(self, path, *members):
        self.add(path, "ResourceCollection", Members=[link(member) for member in members])
        return link(path)

    def child(self, parent, key, **fields):
        """A resource that `parent` links to by `key`."""
        parent[key] = link(f"{parent['@odata.id']}/{key}")
        return self.add(parent[key]["@odata.id"], key, **fields)

    def members(self, parent, key, kind, *members):
        """A collection that `parent` links to by `key`; returns its members."""
        paths = [f"{parent['@odata.id']}/{key}/{number}" for number in range(len(members))]
        parent[key] = self.listed(f"{parent['@odata.id']}/{key}", *paths)
        return [self.add(path, kind, **fields) for path, fields in zip(paths, members, strict=True)]

    def drives(self, *drives):
        storage, = self.members(self.system, "Storage", "Storage", {})
        found = self.members(storage, "Drives", "Drive", *drives)
        storage["Drives"] = [link(drive["@odata.id"]) for drive in found]
        return storage

    def capture(self, below=""):
        for path, resource in self.resources.items():
            file = self.folder / f"top{path}/index.json"
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text(resource if isinstance(resource, str) else json.dumps(resource))
        return self.ask(f"capture {self.folder}/top{below}")

    def test_a_drive_that_predicts_its_failure_by_every_path(self):
        self.system["Status"] = self.chassis["Status"] = status("Critical")
        storage = self.drives(
            {"Name": "SSD", "Status": status()},
            {"Name": "SSD", "Status": status("Critical"), "FailurePredicted": True})
        storage["StorageControllers"] = [{"Name": "NVMe", "Status": status("Critical")}]
        for below in ("", "/redfish", ROOT, f"{ROOT}/index.json", SYSTEM, f"{SYSTEM}/Storage"):
            self.assertEqual(faults(self.capture(below)), {"SSD #2": "predicts_failure"}, below)
        alone = self.folder / "drive.json"
        alone.write_text(json.dumps(self.resources[f"{SYSTEM}/Storage/0/Drives/1"]))
        sample = self.ask(f"capture {alone}")
        self.assertEqual((faults(sample), sample["state"]),
                         ({"SSD": "predicts_failure"}, "evacuating"))

    def test_a_mirror_and_a_hot_spare(self):
        storage = self.drives({"Name": "a", "Status": status("Critical", "UnavailableOffline")},
                              {"Name": "b", "Status": status()},
                              {"Name": "c", "Status": status(), "HotspareType": "Global"})
        self.members(storage, "Volumes", "Volume", {
            "RAIDType": "RAID1", "Status": status("Warning"),
            "Links": {"Drives": storage["Drives"][:2]}})
        sample = self.capture()
        self.assertEqual([sample["parts"][name]["need"] for name in "abc"],
                         ["redundant", "unknown", "none"])
        self.assertEqual((faults(sample), sample["state"]), ({"a": "failed"}, "quarantined"))

    def test_the_other_ways_to_tell_of_a_fault(self):
        ill = {"offline": {"Status": status(None, "UnavailableOffline")},
               "degraded": {"Status": status(state="Degraded")},
               "rollup": {"Status": status(HealthRollup="Critical")},
               "condition": {"Status": status(Conditions=[{"Severity": "Critical"}])},
               "array": {"StatusIndicator": "InACriticalArray"},
               "worn": {"MediaType": "SSD", "PredictedMediaLifeLeftPercent": 0}}
        self.drives(*({"Name": name, **fields} for name, fields in ill.items()),
                    {"Name": "lost", "StatusIndicator": "InAFailedArray"},
                    {"Name": "sound", "MediaType": "HDD", "PredictedMediaLifeLeftPercent": 0,
                     "Status": status(Conditions=[{"Severity": "OK"}])})
        self.child(self.chassis, "Power", PowerSupplies=[
            {"Name": "PS", "Status": status(None, "UnavailableOffline")}])
        self.assertEqual(faults(self.capture()),
                         {**dict.fromkeys([*ill, "PS"], "warning"), "lost": "failed"})

    def test_a_coolant_leak(self):
        detection = self.child(self.child(self.chassis, "ThermalSubsystem"), "LeakDetection")
        detector, = self.members(detection, "LeakDetectors", "LeakDetector",
                                 {"Name": "Cold plate", "Status": status()})
        for said, state in (("OK", "healthy"), ("Warning", "watch"), ("Critical", "quarantined")):
            detector["DetectorState"] = said
            for below in ("", detection["@odata.id"], detector["@odata.id"]):
                self.assertEqual(self.capture(below)["state"], state, below)

    def test_a_drive_that_warns_hides_nothing_graver(self):
        storage = self.drives({"Name": "a", "Status": status("Warning")})
        storage["StorageControllers"] = [{"Status": status("Critical")}]
        self.assertEqual(faults(self.capture()), {"a": "warning", "Controller 0": "failed"})
        storage["StorageControllers"] = [{"Status": status("Warning")}]
        self.members(storage, "Volumes", "Volume", {
            "Name": "v", "Status": status("Critical"), "Links": {"Drives": storage["Drives"]}})
        self.assertEqual(faults(self.capture()), {"a": "warning", "v": "failed"})

    def test_a_critical_volume_works_while_it_can_bear_its_losses(self):
        dead, sound = status("Critical"), status()
        for raid, volume, drives, state in (
                ("RAID1", dead, (dead, sound), "quarantined"),
                ("RAID1", status("Critical", "Degraded"), (dead, sound), "quarantined"),
                ("RAID1", dead, (status(state="Absent"), sound), "quarantined"),
                ("RAID6", dead, (dead, dead, sound, sound), "quarantined"),
                ("RAID5", dead, (dead, dead, sound), "evacuating"),
                ("RAID1", status("Critical", "UnavailableOffline"), (dead, sound), "evacuating"),
                ("RAID0", dead, (dead, sound), "evacuating")):
            storage = self.drives(*({"Status": one} for one in drives))
            self.members(storage, "Volumes", "Volume", {
                "Name": "v", "RAIDType": raid, "Status": volume,
                "Links": {"Drives": storage["Drives"]}})
            self.assertEqual(self.capture()["state"], state, (raid, volume, drives))

    def test_supplies_have_a_spare_only_above_the_number_needed(self):
        for dead, health, need in ((1, "OK", "redundant"), (4, "OK", "unknown"),
                                   (4, "Critical", "essential"), (6, "Critical", "essential")):
            self.child(self.chassis, "Power", PowerSupplies=[
                {"Name": f"PS{number}", "Status": status("Critical" if number < dead else "OK")}
                for number in range(8)], Redundancy=[{"MinNumNeeded": 4, "Status": status(health)}])
            self.assertEqual({part["need"] for part in self.capture()["parts"].values()
                              if part["component"] == "power"}, {need})

    def test_an_uncorrectable_error_that_is_logged_as_a_warning(self):
        log, = self.members(self.system, "LogServices", "LogService", {})
        self.members(log, "Entries", "LogEntry",
                     {"Severity": "Warning", "Message": "Uncorrectable ECC at DIMM 1"},
                     {"Severity": "Warning", "Message": "Uncorrectable PCIe error in slot 2"})
        self.assertEqual(events(self.capture()), [("memory", "uncorrected", True)])

    def test_a_rollup_without_a_cause_is_one_part(self):
        self.system["Status"] = self.chassis["Status"] = status(HealthRollup="Critical")
        sample = self.capture()
        self.assertEqual((faults(sample), sample["state"]), ({"Chassis a": "failed"}, "watch"))
        self.system["MemorySummary"] = {"Status": {"HealthRollup": "Critical"}}
        self.assertEqual(faults(self.capture()), {"Memory": "failed"})

    def test_a_subsystem_or_an_idle_controller_that_fails_is_watched(self):
        self.child(self.chassis, "PowerSubsystem", Status=status("Critical"))
        self.drives()["StorageControllers"] = [{"Status": status("Critical")}]
        sample = self.capture()
        self.assertEqual((faults(sample), sample["state"]),
                         ({"Power subsystem": "failed", "Controller 0": "failed"}, "watch"))

    def test_absent_disabled_and_null_are_no_faults(self):
        self.child(self.chassis, "Thermal", Temperatures=[
            {"Name": "CPU 2", "ReadingCelsius": 0, "Status": status(state="Absent")},
            {"Name": "CPU 1 DTS", "ReadingCelsius": -71, "Status": status()},
            {"Name": "GPU", "ReadingCelsius": None, "Status": status(None)},
            {"Name": "P/S 1 Inlet", "ReadingCelsius": 30, "UpperThresholdCritical": 0},
            {"Name": "Ambient Temp", "ReadingCelsius": "21", "UpperThresholdFatal": 50},
        ], Fans=[{"Name": "Fan 8", "Reading": 0, "Status": status(None, "Disabled")},
                 {"FanName": "Fan 1", "CurrentReading": 20, "Units": "Percent"}])
        self.child(self.chassis, "Power", PowerSupplies=[
            {"Name": "Bay 2", "Status": status("Critical", "Absent")},
            {"Name": "Bay 3", "LineInputVoltage": 0, "Status": status(state="StandbySpare")},
        ], Redundancy=[{"Status": status("Critical", "Disabled")}])
        sample = self.capture()
        parts = sample["parts"]
        self.assertEqual((faults(sample), sample["rejected"], sample["state"]), ({}, [], "healthy"))
        self.assertEqual([name for name, part in parts.items() if part["inlet"]], ["Ambient Temp"])
        self.assertEqual([parts[name]["limits"][3] for name in ("P/S 1 Inlet", "Ambient Temp")],
                         [None, 50])
        self.assertEqual(parts["Fan 1"]["speed"], 20)

    def test_the_newer_schemas_alone_and_beside_the_older(self):
        power = self.child(self.chassis, "PowerSubsystem")
        self.members(power, "PowerSupplies", "PowerSupply", {"Name": "PS1", "Status": status()},
                     {"Name": "PS2", "Status": status("Critical"),
                      "LineInputStatus": "LossOfInput"})
        self.members(self.child(self.chassis, "ThermalSubsystem"), "Fans", "Fan",
                     {"Name": "Fan 1", "Status": status(), "SpeedPercent": {"SpeedRPM": 4000}})
        self.members(self.chassis, "Sensors", "Sensor",
                     {"Name": "Fan 1 tach", "ReadingType": "Rotational", "Reading": 4000},
                     {"Name": "CPU", "ReadingUnits": "Cel", "Reading": 40, "Status": status(),
                      "Thresholds": {"UpperCritical": {"Reading": 90}}})
        sample = self.capture()
        self.assertEqual(set(sample["parts"]),
                         {"PS1", "PS2", "Fan 1", "CPU", "Chassis a", "System"})
        self.assertEqual((faults(sample), sample["parts"]["CPU"]["limits"][3]),
                         ({"PS2": "no_feed"}, 90))
        self.child(self.chassis, "Power", PowerSupplies=[
            {"Name": name, "Status": status()} for name in ("PS1", "PS2")])
        self.assertEqual(self.capture()["parts"], sample["parts"])

    def test_memory_processors_and_adapters(self):
        dimm, _ = self.members(self.system, "Memory", "Memory",
                               {"DeviceLocator": "A1", "Status": status()},
                               {"DeviceLocator": "A2", "Status": status("Critical", "Disabled")})
        self.child(dimm, "Metrics", HealthData={"AlarmTrips": {"UncorrectableECCError": True}})
        self.members(self.system, "Processors", "Processor",
                     {"Socket": "CPU 1", "Status": status("Critical")})
        self.members(self.chassis, "NetworkAdapters", "NetworkAdapter",
                     {"Name": "NIC", "Status": status("Warning")})
        self.assertEqual(faults(self.capture()),
                         {"A1": "failed", "A2": "warning", "CPU 1": "failed", "NIC": "warning"})

    def test_only_the_own_node_of_an_enclosure(self):
        other, enclosure, sled = f"{ROOT}/Systems/b", f"{ROOT}/Chassis/e", f"{ROOT}/Chassis/b"
        self.add(other, "ComputerSystem", Status=status("Critical"))
        self.add(sled, "Chassis", Status=status("Critical"),
                 Links={"ComputerSystems": [link(other)]})
        shared = self.add(enclosure, "Chassis", Status=status("Critical"),
                          Links={"ComputerSystems": [link(SYSTEM), link(other)]})
        self.child(shared, "Thermal", Fans=[{"Name": "Fan", "Status": status()}],
                   Temperatures=[{"Name": "Node b", "Status": status("Critical")}])
        self.listed(f"{ROOT}/Systems", SYSTEM, other)
        self.listed(f"{ROOT}/Chassis", CHASSIS, enclosure, sled)
        self.assertIn("several systems", self.capture()["failure"])
        self.assertEqual(set(self.capture(SYSTEM)["parts"]), {"Fan", "Chassis a", "System"})

    def test_logs_tell_only_of_errors_and_call_them_old(self):
        log, audit = self.members(self.system, "LogServices", "LogService", {}, {"Id": "AuditLog"})
        error = {"Severity": "Critical", "Message": "An uncorrectable error on DIMM 3"}
        self.child(audit, "Entries", Members=[{**error, "Message": "CPU machine check"}])
        self.members(log, "Entries", "LogEntry", error,
                     {**error, "EntryCode": "Deassert"}, {**error, "Resolved": True},
                     {"Severity": "Critical", "Message": "Power supply 2 has failed"})
        self.assertEqual(events(self.capture()), [("memory", "uncorrected", True)])

    def test_links_that_loop_leave_or_lead_nowhere(self):
        self.members(self.system, "Memory", "Memory", {"Name": "A1", "Status": status()})
        memory = self.resources[f"{SYSTEM}/Memory"]
        memory["Members@odata.nextLink"] = f"{SYSTEM}/Memory"
        memory["Members"] += [link("https://192.0.2.9/redfish/v1/x"), link(f"{ROOT}/../../x"), 7,
                              *(link(f"{SYSTEM}/Memory/x{number}") for number in range(600))]
        sample = self.capture()
        self.assertEqual(set(sample["parts"]), {"A1", "Chassis a", "System"})
        self.assertEqual([text.count("not followed") for text in sample["rejected"]], [0, 1, 1])
        self.assertIn("more than 512 members", sample["rejected"][0])

    def test_what_is_cut_short_or_absurd_is_named(self):
        self.child(self.chassis, "Thermal", Temperatures=[
            {"Name": "CPU\n1", "ReadingCelsius": 65535, "Status": status("Critical")},
            {"Name": "CPU 2", "ReadingCelsius": [], "Status": status("Splendid")}])
        self.child(self.chassis, "Power")
        self.resources[f"{CHASSIS}/Power"] = '{"PowerSupplies": [{"Na'
        sample = self.capture()
        self.assertEqual((faults(sample), sample["state"]), ({"CPU 1": "warning"}, "watch"))
        self.assertEqual(sample["rejected"], [
            "CPU 1: the reading 65535 C is absurd", "CPU 2: its Health is none that Redfish knows",
            "CPU 2: the reading is not a number",
            f"{CHASSIS}/Power is not a complete JSON document"])
        for below, words in ((f"{CHASSIS}/Power", "not a complete JSON"), ("/x", "No such file"),
                             ("/..", "no index.json")):
            sample = self.capture(below)
            self.assertIn(words, sample["failure"])
            self.assertEqual(sample["state"], "unknown")


if __name__ == "__main__":
    unittest.main()
