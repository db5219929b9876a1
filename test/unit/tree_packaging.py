"""The RPM spec and the firewalld service against the build, and the build's check of Boost.

tree_packaging.py CMAKE BUILD
"""

import fnmatch
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from xml.etree import ElementTree

ROOT = Path(__file__).resolve().parents[2]
CMAKE, BUILD = sys.argv[1:3]
del sys.argv[1:3]
SPEC = ROOT / "packaging/rpm/wardom.spec"
PRODUCT = ("libha", "agents", "fencing", "domain-split", "ocf")
# What CMake looks for, and the RPM that has it.
PROVIDERS = {
    "CLI11": "cli11-devel", "CURL": "libcurl-devel", "OpenSSL": "openssl-devel",
    "PkgConfig": "pkgconf-pkg-config", "Threads": "gcc-c++", "blkid": "libblkid-devel",
    "libfreeipmi": "freeipmi-devel", "liblzma": "xz-devel", "libsodium": "libsodium-devel",
    "libsystemd": "systemd-devel", "libzstd": "libzstd-devel", "ncursesw": "ncurses-devel",
    "libnbd": "libnbd-devel", "pugixml": "pugixml-devel", "sqlite3": "sqlite-devel",
    "libtirpc": "libtirpc-devel",
    "RADOS_LIBRARY": "librados-devel", "RBD_LIBRARY": "librbd-devel", "RBD_HEADERS": "librbd-devel",
    **dict.fromkeys(("libvirt", "libvirt-qemu"), "libvirt-devel"),
    **dict.fromkeys(("pacemaker", "pacemaker-fencing"), "pacemaker-libs-devel"),
    **dict.fromkeys(("libcfg", "libcmap", "libcorosync_common", "libcpg", "libquorum",
                     "libvotequorum"), "corosynclib-devel"),
}
NOT_LOOKED_FOR = ("libstdc++-static", "ninja-build", "systemd-rpm-macros", "tomlplusplus-devel",
                  "xxhash-devel")


def found_in(path, pattern):
    return re.search(pattern, (ROOT / path).read_text())[1]


BOOST = found_in("cmake/boost.cmake", r"WARDOM_BOOST_MINIMUM ([0-9.]+)")


def wanted_by_cmake():
    """The least version of each RPM; empty: any."""
    wanted = {"cmake": found_in("CMakeLists.txt", r"minimum_required\(VERSION ([0-9.]+)"),
              "gcc-c++": found_in("cmake/compiler.cmake", r"WARDOM_GNU_MINIMUM ([0-9.]+)"),
              "boost-devel": BOOST, **dict.fromkeys(NOT_LOOKED_FOR, "")}
    text = "".join(path.read_text() for folder in PRODUCT
                   for path in (ROOT / folder).rglob("CMakeLists.txt"))
    names = re.findall(r"find_(?:package|path|library)\((\w+) *([0-9.]*)", text)
    for modules in re.findall(r"pkg_check_modules\(\w+ REQUIRED(?: IMPORTED_TARGET)?([^)]+)", text):
        names += re.findall(r"([\w-]+)(?:>=([0-9.]+))?", modules)
    for name, version in names:
        rpm = PROVIDERS.get(name, f"an RPM with {name}")
        wanted[rpm] = version or wanted.get(rpm, "")
    return wanted


@unittest.skipUnless(shutil.which("rpmspec"), "SKIPPED: no rpmspec here")
class Spec(unittest.TestCase):
    def parsed(self, *more):
        # As Fedora's rpm has them.
        macros = ("_unitdir /usr/lib/systemd/system", "_sharedstatedir /var/lib",
                  "_sysusersdir /usr/lib/sysusers.d", "_sbindir /usr/bin", *more)
        return subprocess.check_output(
            ["rpmspec", "--parse", *(f"--define={one}" for one in macros), SPEC], text=True)

    def test_it_requires_what_cmake_does_in_the_same_versions(self):
        required = re.findall(r"(?m)^BuildRequires: +(\S+)(?: >= (\S+))?$",
                              self.parsed("_with_ceph 1"))
        self.assertEqual(dict(required), wanted_by_cmake())

    def test_an_unpacked_boost_replaces_the_package(self):
        spec = self.parsed("boost_include /opt/boost")
        self.assertNotIn("boost-devel", spec)
        self.assertIn("-DBoost_INCLUDE_DIR=/opt/boost", spec)

    def test_it_lists_what_cmake_installs_and_nothing_else(self):
        script = (Path(BUILD) / "packaging/cmake_install.cmake").read_text()
        installed = set()
        for folder, words in re.findall(r'file\(INSTALL DESTINATION "([^"]+)"([^)]+)', script):
            options, sources = words.rsplit(" FILES", 1)
            names = re.findall('RENAME "([^"]+)"', options) or re.findall('"([^"]*)"', sources)
            installed.update(str(Path(folder, Path(name).name)) for name in names)
        installed.remove("/etc/needrestart/conf.d/wardom.conf")  # Debian's, and deleted by the spec
        spec = self.parsed(*["_with_ceph 1"] * ("wardom-ceph" in script))
        section = spec.split("\n%files", 1)[1].split("\n%changelog")[0]
        listed = [(line.split()[-1], line.startswith("%dir"))
                  for line in section.splitlines() if re.search(r"(^| )/\S+$", line)]
        for path in installed:
            self.assertTrue(any(
                fnmatch.fnmatch(path, pattern) or (not only and path.startswith(f"{pattern}/"))
                for pattern, only in listed), f"{path} is not listed")
        for pattern, _ in listed:
            self.assertTrue(fnmatch.filter(installed, pattern)
                            or fnmatch.filter(installed, f"{pattern}/*"),
                            f"{pattern} is not installed")


class Boost(unittest.TestCase):
    def test_an_older_or_missing_boost_is_refused_with_a_remedy(self):
        for version, words in (("1_75", "has 1.75"), ("1_80", "has 1.80"), ("", "none was found")):
            with self.subTest(version), tempfile.TemporaryDirectory() as folder:
                if version:
                    Path(folder, "boost").mkdir()
                    Path(folder, "boost/version.hpp").write_text(
                        f'#define BOOST_LIB_VERSION "{version}"\n')
                done = subprocess.run(
                    [CMAKE, "-S", ROOT, "-B", f"{folder}/build", f"-DBoost_INCLUDE_DIR={folder}"],
                    capture_output=True, text=True, check=False)
                self.assertNotEqual(done.returncode, 0)
                for word in (f"Boost {BOOST} or later", words, "-DBoost_INCLUDE_DIR=DIR"):
                    self.assertIn(word, " ".join(done.stderr.split()))


class Firewall(unittest.TestCase):
    def test_the_service_and_the_manual_have_the_default_port(self):
        port = found_in("libha/config/config.hpp", r"kDefaultBeatPort = (\d+)")
        service = ElementTree.parse(ROOT / "packaging/firewalld/wardom.xml")
        self.assertEqual([one.attrib for one in service.findall("port")],
                         [{"protocol": "udp", "port": port}])
        self.assertEqual(found_in("docs/install.md", r"heartbeats \| UDP (\d+)"), port)


if __name__ == "__main__":
    unittest.main()
