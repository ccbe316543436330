// Annotations that show CAF's synchronization to the thread sanitizer. Debian's CAF library is not instrumented, so TSan cannot
// see the atomics of its mailboxes and reference counts, and would report every message as a race.
//
// Each definition here takes the place of an exported CAF function, reports the ordering that CAF guarantees for that one actor
// or object, and calls the original. Nothing is suppressed: two actors that share data without a message are still reported.
#ifdef __SANITIZE_THREAD__

#include <dlfcn.h>
#include <sanitizer/tsan_interface.h>

#include <caf/all.hpp>

namespace {

template <class Function>
Function* original(const char* symbol) {
  void* const function = ::dlsym(RTLD_NEXT, symbol);
  if (function == nullptr) std::abort();
  return reinterpret_cast<Function*>(function);
}

// Marks the scope in which a thread runs an actor. It happens after every earlier turn and every send to the mailbox.
class Turn {
 public:
  explicit Turn(caf::abstract_actor* actor) : actor_(actor->ctrl()) { __tsan_acquire(actor_); }
  ~Turn() { __tsan_release(actor_); }
  Turn(const Turn&) = delete;

 private:
  void* actor_;
};

}  // namespace

namespace caf {

void scheduled_actor::enqueue(mailbox_element_ptr element, execution_unit* unit) {
  static const auto call = original<void(scheduled_actor*, mailbox_element_ptr, execution_unit*)>(
      "_ZN3caf15scheduled_actor7enqueueESt10unique_ptrINS_15mailbox_elementENS_6detail8disposerEEPNS_14execution_unitE");
  __tsan_release(ctrl());
  __tsan_release(static_cast<memory_managed*>(element.get()));
  call(this, std::move(element), unit);
}

bool scheduled_actor::activate(execution_unit* unit) {
  static const auto call =
      original<bool(scheduled_actor*, execution_unit*)>("_ZN3caf15scheduled_actor8activateEPNS_14execution_unitE");
  const Turn turn(this);
  return call(this, unit);
}

auto scheduled_actor::reactivate(mailbox_element& element) -> activation_result {
  static const auto call = original<activation_result(scheduled_actor*, mailbox_element&)>(
      "_ZN3caf15scheduled_actor10reactivateERNS_15mailbox_elementE");
  const Turn turn(this);
  return call(this, element);
}

bool scheduled_actor::finalize() {
  static const auto call = original<bool(scheduled_actor*)>("_ZN3caf15scheduled_actor8finalizeEv");
  const Turn turn(this);
  return call(this);
}

// Orders the deletion of an unread message, whose receiver has ended, after its sending.
void memory_managed::request_deletion(bool decremented) const noexcept {
  static const auto call = original<void(const memory_managed*, bool)>("_ZNK3caf14memory_managed16request_deletionEb");
  __tsan_acquire(const_cast<memory_managed*>(this));
  call(this, decremented);
}

void local_actor::on_destroy() {
  static const auto call = original<void(local_actor*)>("_ZN3caf11local_actor10on_destroyEv");
  const Turn turn(this);
  call(this);
}

void intrusive_ptr_release(actor_control_block* actor) {
  static const auto call = original<void(actor_control_block*)>("_ZN3caf21intrusive_ptr_releaseEPNS_19actor_control_blockE");
  __tsan_release(actor);
  call(actor);
}

// No exported function runs between the last decrement and the deallocation, so these two are replaced instead of wrapped.
void intrusive_ptr_release_weak(actor_control_block* actor) {
  if (--actor->weak_refs == 0) actor->block_dtor(actor);
}

void ref_counted::deref() const noexcept {
  if (--rc_ == 0) request_deletion(true);
}

}  // namespace caf

#endif
