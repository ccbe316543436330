// The current rows of an account's keyed tables, built by applying their changes.
#include "node/views/latest_rows.hpp"

namespace tally {

void LatestRows::apply(const tables::Change& change) {
  std::visit(
      [&]<class R>(const R& row) {
        if constexpr (has<R>) {
          auto& table = std::get<Table<R>>(tables_);
          if (change.what == tables::Change::What::removed)
            table.erase(key_of(row));
          else
            table.insert_or_assign(key_of(row), row);
        }
      },
      change.row);
}

LatestRows::Known LatestRows::snapshot() const {
  Known saved;
  for_each([&]<class R>(const R& row) {
    const auto add = [&]<class Other>(std::vector<Other>& rows) {
      if constexpr (std::same_as<R, Other>) rows.push_back(row);
    };
    add(saved.signals), add(saved.lots), add(saved.positions), add(saved.realized), add(saved.unrealized);
  });
  return saved;
}

void LatestRows::restore(Known saved) {
  tables_ = {};
  const auto add = [this]<class R>(std::vector<R>& rows) {
    for (R& row : rows) {
      const Key key = key_of(row);
      std::get<Table<R>>(tables_).insert_or_assign(key, std::move(row));
    }
  };
  add(saved.signals), add(saved.lots), add(saved.positions), add(saved.realized), add(saved.unrealized);
}

}  // namespace tally
