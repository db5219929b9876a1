#include "libha/features/migration/tls/setup_host.hpp"

#include <algorithm>
#include <utility>

#include "libha/features/migration/tls/validity.hpp"

namespace wardom::tls {
namespace {

Result<void> may_replace(const CertificateStore& store, const Files& files, bool replaces) {
  const auto name = store.foreign_file(files);
  if (replaces || name.empty()) return success();
  return failure(store.conf().directory + "/" + name +
                 " was not made by Wardom; to use your own certificates set `tls = true` in "
                 "[migration], or give --replace, which keeps a backup of them");
}

// Backs up what is not Wardom's, which may have come since the run began. Returns where to.
Result<std::string> make_room(const CertificateStore& store, const Files& files, bool replaces,
                              std::int64_t now) {
  if (auto allowed = may_replace(store, files, replaces); !allowed) return allowed.error();
  if (store.foreign_file(files).empty()) return std::string();
  return store.back_up(files, now);
}

}  // namespace

SetupHost::SetupHost(HostSettings settings)
    : settings_(std::move(settings)), epoch_(load_epoch(settings_.epoch_files)) {}

wire::TlsCertificates SetupHost::inspect(const CertificateStore& store) {
  auto files = store.read();
  if (!files) return {files.error().message};
  if (auto why = store.why_unreadable(files.value()); !why.empty()) return {std::move(why)};
  if (examined_ != files.value()) {
    found_ = examine(files.value(), settings_.name);
    examined_ = std::move(files).value();
  }
  return found_.fault.empty() ? found_
                              : wire::TlsCertificates{store.conf().directory + "/" + found_.fault};
}

HostState SetupHost::refresh(wire::TlsEpoch learned) {
  epoch_ = std::max(epoch_, learned);
  HostState state{{epoch_}};
  if (const auto stored = store_epoch(settings_.epoch_files, epoch_); !stored)
    state.store_error = stored.error().message;
  const auto store = CertificateStore::open(settings_.qemu_conf);
  state.set_up = store && store.value().is_set_up();
  if (settings_.configured || wire::requires_tls(epoch_))
    state.report.certificates =
        store ? inspect(store.value()) : wire::TlsCertificates{store.error().message};
  return state;
}

SetupHost::Reply SetupHost::step(const api::TlsStepRequest& request, std::int64_t now) {
  const auto step = request.step;
  if (step == api::TlsStep::switch_) return switch_to(request.epoch);
  const auto opened = CertificateStore::open(settings_.qemu_conf);
  if (!opened) return opened.error();
  const auto& store = opened.value();
  auto files = store.read();
  if (!files) return files.error();
  if (step == api::TlsStep::look) return look(request, store, files.value());
  if (step == api::TlsStep::begin) return begin(request, store, files.value());
  if (!run_ || run_->id != request.run)
    return failure("another tls-setup has begun since, or wardomd was restarted");
  if (step == api::TlsStep::trust) return trust(request, store, std::move(files).value(), now);
  if (step == api::TlsStep::install && !run_->authority.empty())
    return install(request, store, std::move(files).value(), now);
  if (step == api::TlsStep::finish && run_->installed)
    return finish(store, std::move(files).value(), now);
  return failure("this step is out of turn; is wardomctl of another release?");
}

// Changes nothing.
SetupHost::Reply SetupHost::look(const api::TlsStepRequest& request, const CertificateStore& store,
                                 const Files& files) {
  if (!store.conf().verifies)
    return failure(settings_.qemu_conf.string() +
                   " lets QEMU accept a migration from anybody; set migrate_tls_x509_verify = 1 "
                   "there, and restart libvirtd or virtqemud");
  if (auto allowed = may_replace(store, files, request.replace); !allowed) return allowed.error();
  if (const auto why = store.why_unreadable({}); !why.empty())
    return failure(why + "; open it with `chmod o+x`");
  return api::TlsStepReply{.epoch = epoch_, .directory = store.conf().directory};
}

SetupHost::Reply SetupHost::begin(const api::TlsStepRequest& request, const CertificateStore& store,
                                  const Files& files) {
  auto reply = look(request, store, files);
  if (!reply) return reply;
  auto made = make_key();
  if (!made) return made.error();
  run_ = Run{request.run, request.replace, made.value().key};
  reply.value().request = made.value().request;
  reply.value().issuers = examine(files, settings_.name).issuers;
  return reply;
}

// Trusts the new CA beside those of "keep", which some host's present certificate needs.
SetupHost::Reply SetupHost::trust(const api::TlsStepRequest& request, const CertificateStore& store,
                                  Files files, std::int64_t now) {
  const auto offered = read_certificates(request.authority);
  if (offered.size() != 1) return failure("the request holds no CA");
  const auto& authority = offered.front();
  if (now < authority.not_before || now >= authority.not_after)
    return failure("its clock says " + time_text(now) +
                   ", when the new CA is not valid; set the clocks of all hosts");
  auto bundle = authority.pem;
  std::size_t count = 1;
  for (const auto& old : read_certificates(files.contains(kCaFile) ? files[kCaFile] : "")) {
    const bool needed = !old.by_wardom || std::ranges::contains(request.keep, old.id);
    if (!needed || now < old.not_before || now >= old.not_after) continue;
    bundle += old.pem;
    ++count;
  }
  if (count > wire::kMaxAuthorities)
    return failure(store.conf().directory + "/" + kCaFile + " would hold more than " +
                   std::to_string(wire::kMaxAuthorities) +
                   " CAs, which is QEMU's limit; remove some");
  const auto backup = make_room(store, files, run_->replaces, now);
  if (!backup) return backup.error();
  files[kCaFile] = bundle;
  if (auto stored = store.write(files); !stored) return stored.error();
  run_->authority = authority.pem;
  return api::TlsStepReply{.backup = backup.value()};
}

SetupHost::Reply SetupHost::install(const api::TlsStepRequest& request,
                                    const CertificateStore& store, Files files, std::int64_t now) {
  Files fresh{{kCaFile, run_->authority}};
  for (const auto& pair : kPairFiles) {
    fresh[pair.certificate] = request.certificate;
    fresh[pair.key] = run_->key;
  }
  if (const auto why = why_unusable(examine(fresh, settings_.name), now); !why.empty())
    return failure("the new certificate is refused: " + why +
                   "; are wardom.toml and the clock the same on all hosts?");
  if (auto allowed = may_replace(store, files, run_->replaces); !allowed) return allowed.error();
  for (const auto& pair : kPairFiles)
    for (const char* name : {pair.certificate, pair.key}) files[name] = fresh[name];
  if (auto stored = store.write(files); !stored) return stored.error();
  run_->installed = true;
  return api::TlsStepReply{};
}

// Trusts the new CA alone, and verifies what QEMU will find.
SetupHost::Reply SetupHost::finish(const CertificateStore& store, Files files, std::int64_t now) {
  if (auto allowed = may_replace(store, files, run_->replaces); !allowed) return allowed.error();
  files[kCaFile] = run_->authority;
  files.erase(kRevocationFile);
  if (auto stored = store.write(files); !stored) return stored.error();
  run_.reset();
  const auto found = inspect(store);
  if (auto why = why_unusable(found, now); !why.empty()) return failure(std::move(why));
  return api::TlsStepReply{.not_after = found.not_after};
}

SetupHost::Reply SetupHost::switch_to(wire::TlsEpoch epoch) {
  epoch_ = std::max(epoch_, epoch);
  if (auto stored = store_epoch(settings_.epoch_files, epoch_); !stored) return stored.error();
  return api::TlsStepReply{.epoch = epoch_, .configured = settings_.configured};
}

}  // namespace wardom::tls
