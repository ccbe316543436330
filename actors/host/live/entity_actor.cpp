#include "actors/host/live/entity_actor.hpp"

#include <chrono>

#include "actors/host/live/prefetch.hpp"
#include "actors/host/shard/queued_inputs.hpp"

namespace tally::live {
namespace {

constexpr std::size_t subscription_state_bytes = 1'280;  // about; wide steps are those of subscriptions

}  // namespace

EntityActor::EntityActor(caf::actor_config& config, ShardContextPtr context, EntityRef entity, std::shared_ptr<AnyCell> cell)
    : caf::event_based_actor(config), context_(std::move(context)), entity_(entity), cell_(std::move(cell)) {
  set_exception_handler([this](std::exception_ptr& thrown) {
    std::string cause = "unknown exception";
    try {
      std::rethrow_exception(thrown);
    } catch (const std::exception& failure) {
      cause = failure.what();
    } catch (...) {
    }
    return caf::make_error(caf::sec::runtime_error, std::move(cause), done_);
  });
}

caf::behavior EntityActor::make_behavior() {
  return {
      [this](const RunTask& task) { run(task); },
      [this](const RunEntries& entries) { return run(entries); },
      [this](const Crash& order) { crash(*order.test); },
      [this](const Recover& order) { return recover(*order.test); },
      [this](const Passivate& passivate) {
        quit();
        return Passive{entity_.key, std::move(cell_), passivate.offset};
      },
      [this](const TakeSnapshot& snapshot) {
        SnapshotTaken taken{snapshot.offset};
        taken.rows.push_back(snapshot_row_of(*cell_, snapshot.offset));
        return taken;
      },
      [this](const CheckInvariants& ask) { send(ask.shard, InvariantsChecked{{entity_, cell_->check_invariants()}}); },
      [this](const AskState& ask) { ask.answer->set_value(cell_ ? cell_->state_as_json() : boost::json::value()); },
  };
}

void EntityActor::run(const RunTask& run) {
  done_ = 0;
  fail_if_asked(run.fault);
  const Step& step = *run.part->step;
  PartResults::Slot& slot = run.part->slots[run.slot];
  if (run.slot + 1 < run.part->slots.size()) prefetch(run.part->slots[run.slot + 1].state, subscription_state_bytes);
  cell_->take(*step.entry, step.plan.of(step.plan.tasks[run.task]), step.when, slot.outputs);
  slot.watch = watch_of(*cell_);
  slot.check = check_after_step(*cell_);
  slot.filled.store(true, std::memory_order_release);
  if (run.part->count_down()) send(caf::actor_cast<caf::actor>(run.part->supervisor), PartRan{});
}

TaskDone EntityActor::run(const RunEntries& run) {
  const auto began = std::chrono::steady_clock::now();
  done_ = 0;
  Rebuilt rebuilt = Rebuilder(*context_->program, *context_->journal, context_->shard, run.step->folds_aside_from)
                        .rebuild(entity_, run.step->entry->offset);
  cell_ = std::move(rebuilt.cell);
  const auto took = std::chrono::steady_clock::now() - began;
  TaskDone report{run.slot, {}, rebuilt.replayed, std::chrono::duration_cast<std::chrono::microseconds>(took).count()};
  const auto routing = context_->program->routing(context_->shard);
  std::vector<Delivery> deliveries;
  for (const EntryPtr& entry : run.entries) {
    if (done_ + 1 == run.entries.size()) fail_if_asked(run.fault);
    routing->deliveries_of(*entry, entity_, deliveries);
    if (rebuilt.aside.contains(entry->offset)) only_fold(deliveries);
    mark_queued_input(entity_, entry->offset, report.outputs);
    cell_->take(*entry, deliveries, run.step->when, report.outputs);
    ++done_;
  }
  report.watch = watch_of(*cell_);
  report.check = check_after_step(*cell_);
  return report;
}

void EntityActor::fail_if_asked(const std::shared_ptr<const std::string>& fault) const {
  if (fault) throw std::runtime_error(*fault);
}

}  // namespace tally::live
