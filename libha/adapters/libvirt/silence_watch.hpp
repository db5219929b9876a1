// Tells soon when libvirtd stops answering, long before the connection's keepalive gives up.
#pragma once

#include <functional>
#include <memory>

namespace wardom::libvirt {

class SilenceWatch {
 public:
  // `probe` makes one blocking call; it runs in a thread that nobody waits for. `silent` is called
  // in libvirt's event thread upon each change, also a little after this object's end.
  SilenceWatch(std::function<void()> probe, std::function<void(bool)> silent);
  ~SilenceWatch();
  SilenceWatch(const SilenceWatch&) = delete;
  SilenceWatch& operator=(const SilenceWatch&) = delete;

 private:
  struct State;
  std::shared_ptr<State> state_;
  int timer_{-1};
};

}  // namespace wardom::libvirt
