# Builds from a source archive with `rpmbuild -ta wardom-VERSION.tar.gz`. What the scripts do at an
# upgrade and a removal, and why: decision 0020. The Debian package is the tested one.

# `--with console` also makes cockpit-wardom. npm then fetches the console's libraries, so that build
# needs the network.
%bcond_with console
# `--with ceph` also makes wardom-ceph.
%bcond_with ceph

# RHEL 9 and EPEL 9 have no Boost that is new enough. Only its headers are needed: unpack a release,
# and add `--define 'boost_include DIR'`.

Name:           wardom
Version:        0.3.0
Release:        1%{?dist}
Summary:        Keeps libvirt/KVM guests running when their host dies
License:        GPL-3.0-or-later
Source0:        %{name}-%{version}.tar.gz

BuildRequires:  cmake >= 4.4
BuildRequires:  gcc-c++ >= 16
BuildRequires:  ninja-build
BuildRequires:  pkgconf-pkg-config
BuildRequires:  systemd-devel
BuildRequires:  systemd-rpm-macros
%if %{undefined boost_include}
BuildRequires:  boost-devel >= 1.81
%endif
BuildRequires:  cli11-devel
BuildRequires:  corosynclib-devel
BuildRequires:  freeipmi-devel
BuildRequires:  libblkid-devel
BuildRequires:  libcurl-devel
BuildRequires:  libnbd-devel
BuildRequires:  libstdc++-static
BuildRequires:  libtirpc-devel
BuildRequires:  ncurses-devel
BuildRequires:  openssl-devel
BuildRequires:  libsodium-devel
BuildRequires:  libvirt-devel
BuildRequires:  libzstd-devel
BuildRequires:  pacemaker-libs-devel
BuildRequires:  pugixml-devel
BuildRequires:  sqlite-devel >= 3.34
BuildRequires:  tomlplusplus-devel
BuildRequires:  xxhash-devel
BuildRequires:  xz-devel
%if %{with console}
BuildRequires:  nodejs >= 26
BuildRequires:  npm
%endif
Requires:       corosync >= 3.1
Requires:       libvirt-daemon-driver-qemu >= 7
Requires:       iproute
Requires:       firewalld-filesystem
Requires(posttrans): diffutils
Recommends:     libvirt-daemon-driver-storage-core
Recommends:     openssh-clients
Recommends:     smartmontools
Suggests:       pacemaker >= 2.1
Suggests:       pcs

%description
Wardom watches the hosts of a Corosync cluster over two networks, a shared
volume and their BMCs, and starts a dead host's guests elsewhere, each exactly
once, only on proof that the old host cannot run them.

It works by itself or under Pacemaker, for which it brings resource agents
(ocf:wardom) and a fence agent (fence_wardom).

%if %{with console}
%package -n cockpit-wardom
Summary:        Web console for Wardom, as a page of Cockpit
License:        GPL-3.0-or-later AND MIT AND 0BSD
BuildArch:      noarch
Requires:       cockpit-bridge >= 287
Requires:       cockpit-system
Requires:       cockpit-ws
Requires:       wardom >= %{version}

%description -n cockpit-wardom
Shows a Wardom site's hosts, guests, recoveries, migrations, health and audit
trail, and lets operators act on them, each within their role.
%endif

%if %{with ceph}
%package ceph
Summary:        Ceph support for Wardom
BuildRequires:  librados-devel
BuildRequires:  librbd-devel
Requires:       ceph-common
Requires:       wardom = %{version}-%{release}

%description ceph
Breaks a dead host's locks on RBD images, maps a state volume that is an RBD
image, and by choice has Ceph bar a silent host.
%endif

%package drbd
Summary:        DRBD support for Wardom
Requires:       drbd-utils
Requires:       wardom = %{version}-%{release}

%description drbd
Promotes and demotes the DRBD resources of protected guests, and brings the
fence handler that records which host has their current data.

%prep
%autosetup

%build
%cmake -G Ninja -DWARDOM_TESTS=OFF %{?boost_include:-DBoost_INCLUDE_DIR=%{boost_include}}
%cmake_build
%if %{with console}
scripts/build-console
%endif

%install
%cmake_install
%cmake_install --component drbd
%if %{with ceph}
%cmake_install --component ceph
%endif
# needrestart is Debian's.
rm -r %{buildroot}%{_sysconfdir}/needrestart
%if %{with console}
install -D -m 0644 -t %{buildroot}%{_datadir}/cockpit/wardom build/console/*
%endif

%post
# The default groups of [access], for an rpm that does not read sysusers.d itself.
systemd-sysusers wardom.conf || :
# For a cluster whose quorum device an earlier release has set up.
%{_prefix}/libexec/wardom/wardom-qdevice-unit || :
# Nothing is enabled or started: an installation is no configuration.
if [ -d /run/systemd/system ]; then
  systemctl daemon-reload || :
  # libvirt looks for hooks only when it starts.
  if [ "$1" -eq 1 ]; then
    for unit in libvirtd virtqemud; do
      systemctl --quiet is-active $unit.service || continue
      if [ "$(systemctl show --property=KillMode --value $unit.service)" = process ]; then
        echo "wardom: restarting $unit, which looks for new hooks only when it starts; guests run on"
        systemctl try-restart $unit.service || :
      else
        echo "wardom: restart $unit when no guest runs; until then Wardom's libvirt hook is not called"
      fi
    done
  fi
fi

%preun
# While guests here are protected their host's lease must not end.
if [ "$1" -eq 0 ]; then
  if [ -e /run/wardom/guests.malformed ] ||
     { [ -e /run/wardom/guests ] && [ "$(tail -n 1 /run/wardom/guests)" != "end 0" ]; }; then
    echo "wardom: not removed: protected guests of this host are recorded in /run/wardom/guests;" >&2
    echo "wardom: move them, or run \`wardomctl guest unprotect GUEST\` for each" >&2
    exit 1
  fi
  if [ -d /run/systemd/system ]; then
    systemctl stop wardomd.service || :
    systemctl stop wardom-keeper.service || :
    if [ "$(sed -n 2p /run/wardom/window 2>/dev/null | cut -d " " -f 5)" = 1 ]; then
      systemctl start wardom-keeper.service wardomd.service || :
      echo "wardom: not removed: this host could not leave its domain, and its watchdog is armed" >&2
      exit 1
    fi
    systemctl stop wardom-retrain.timer wardom-health.service || :
    systemctl --no-reload disable wardomd.service wardom-keeper.service wardom-health.service || :
  fi
  %{_prefix}/libexec/wardom/wardom-qdevice-unit remove || :
fi

%posttrans
# One restart each, the keeper first, of what runs and has changed; none where the new release would
# not start, which means a reset of the host, nor while the host lives on what others grant it.
if [ -d /run/systemd/system ]; then
  for unit in wardom-keeper wardomd wardom-health; do
    systemctl --quiet is-active $unit.service || continue
    pid=$(systemctl show --property=MainPID --value $unit.service)
    cmp --quiet /proc/$pid/exe /usr/sbin/$unit && continue
    if ! wardomctl config check >/dev/null 2>&1 || ! wardom-keeper --check >/dev/null 2>&1; then
      echo "wardom: $unit was not restarted: see \`wardomctl config check\`, \`wardom-keeper --check\`"
    elif wardomctl status --json 2>/dev/null | grep '"on_grants_ms":[0-9]' >/dev/null; then
      echo "wardom: $unit was not restarted: the state volume cannot be written now"
    else
      systemctl restart $unit.service || :
    fi
  done
fi

%files
%license LICENSE
# Not _sbindir, which is /usr/bin since Fedora 42: these paths are fixed.
%{_prefix}/sbin/wardomd
%{_prefix}/sbin/wardom-keeper
%{_prefix}/sbin/wardom-health
%{_prefix}/sbin/wardomctl
%{_prefix}/sbin/fence_wardom
%{_prefix}/sbin/wardom-qemu-hook
%{_prefix}/sbin/wardom-split
%{_prefix}/sbin/wardom-predict
%dir %{_prefix}/lib/ocf/resource.d/wardom
%{_prefix}/lib/ocf/resource.d/wardom/*
%dir %{_prefix}/libexec/wardom
%{_prefix}/libexec/wardom/wardom-alert
%{_prefix}/libexec/wardom/wardom-power-off
%{_prefix}/libexec/wardom/wardom-qdevice-unit
%config(noreplace) %{_sysconfdir}/libvirt/hooks/qemu.d/wardom
%dir %attr(0700,root,root) %{_sysconfdir}/wardom
%dir %attr(0700,root,root) %{_sharedstatedir}/wardom
%{_unitdir}/wardom-keeper.service
%{_unitdir}/wardomd.service
%{_unitdir}/wardom-health.service
%{_unitdir}/wardom-qdevice-unit.*
%{_unitdir}/wardom-renew.*
%{_unitdir}/wardom-retrain.*
%{_unitdir}/wardom-update.service
%{_unitdir}/wardom-reboot.service
%{_unitdir}/wardom-power-off.service
%{_unitdir}/wardom-volume.socket
%{_unitdir}/wardom-volume@.service
%{_sysusersdir}/wardom.conf
%{_prefix}/lib/firewalld/services/wardom.xml
%{_mandir}/man5/wardom.toml.5*
%{_mandir}/man7/ocf_wardom_*.7*
%{_mandir}/man8/*.8*
%{_datadir}/bash-completion/completions/wardomctl
%{_datadir}/bash-completion/completions/wardom-predict
%{_datadir}/wardom
%{_datadir}/ansible
%doc %{_docdir}/wardom/*
%dir %{_docdir}/wardom

%if %{with console}
%files -n cockpit-wardom
%license LICENSE build/console/LICENSES.txt
%{_datadir}/cockpit/wardom
%endif

%if %{with ceph}
%files ceph
%{_prefix}/libexec/wardom/wardom-ceph
%{_unitdir}/wardom-ceph-map.service
%endif

%files drbd
%{_prefix}/libexec/wardom/wardom-drbd
%{_unitdir}/wardom-drbd.service

%changelog
* Thu Dec 31 2026 Wardom maintainers <maintainers@users.noreply.github.com> - 0.3.0-1
- See CHANGELOG.md.

* Sun Dec 27 2026 Wardom maintainers <maintainers@users.noreply.github.com> - 0.2.0-1
- See CHANGELOG.md.

* Sun Nov 22 2026 Wardom maintainers <maintainers@users.noreply.github.com> - 0.1.0-1
- See CHANGELOG.md.
