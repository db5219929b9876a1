"""The lab: a real cluster of namespaced hosts on one machine (see docs/internals/lab.md)."""
