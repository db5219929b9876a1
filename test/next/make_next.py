#!/usr/bin/env python3
"""Copies files of libha/wire as the next release of Wardom might have them: changed_copies.py.

The next release speaks one format level more, in which beats, slots and decisions have another
layout, and one version more of the keeper's protocol. It speaks the present ones too.
"""
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from changed_copies import run

# What stands in the new places, and must be found there.
MARK = "0x5458454e"  # "NEXT"

# file: (text, what to write for it)
CHANGES = {
    "wire/level.cpp": [
        ("constexpr Levels kSpokenLevels{Level{1}, Level{4}};",
         "constexpr Levels kSpokenLevels{Level{1}, Level{5}};"),
    ],
    # A level 5 beat is four bytes longer, behind its flags.
    "wire/beat.cpp": [
        ("std::size_t beat_bytes(", "std::size_t present_beat_bytes("),
        ("void write(FixedWriter& out, const DirectoryWord",
         "std::size_t beat_bytes(Level level) {\n"
         "  return present_beat_bytes(level) + (level < Level{5} ? 0 : 4);\n}\n"
         "void write(FixedWriter& out, const DirectoryWord"),
        ("                                   (beat.restarting ? kRestarting : 0)));\n",
         "                                   (beat.restarting ? kRestarting : 0)));\n"
         f"  if (beat.level >= Level{{5}}) out.u32({MARK});\n"),
        ("  Beat beat = read_body(in, link, flags);\n",
         f"  if (head.value().level >= Level{{5}} && in.u32() != {MARK}) in.fail();\n"
         "  Beat beat = read_body(in, link, flags);\n"),
    ],
    "wire/slot.cpp": [
        ("  out.flag(s.reaches);\n", f"  out.flag(s.reaches);\n  if (level >= Level{{5}}) out.u32({MARK});\n"),
        ("  s.reaches = in.flag();\n",
         f"  s.reaches = in.flag();\n  if (level >= Level{{5}} && in.u32() != {MARK}) in.fail();\n"),
    ],
    "wire/decision.cpp": [
        ("  out.u16(decision.domain.value);\n",
         "  out.u16(decision.domain.value);\n"
         f"  if (decision.level >= Level{{5}}) out.u32({MARK});\n"),
        ("  decision.domain = DomainId{in.u16()};\n",
         "  decision.domain = DomainId{in.u16()};\n"
         f"  if (level >= Level{{5}} && in.u32() != {MARK}) in.fail();\n"),
    ],
    "wire/keeper_protocol.cpp": [
        ("constexpr ProtocolVersions kSpoken{6, 8};", "constexpr ProtocolVersions kSpoken{6, 9};"),
        ("    out.incarnation(m.yielded);\n",
         f"    out.incarnation(m.yielded);\n    if (version >= 9) out.u32({MARK});\n"),
        ("  m.yielded = in.incarnation();\n",
         "  m.yielded = in.incarnation();\n"
         f"  if (version >= 9 && in.u32() != {MARK}) in.fail();\n"),
    ],
}

if __name__ == "__main__":
    run(CHANGES)
