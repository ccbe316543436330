// Where the rows of a table come from: entries that are committed, folded. What it folds is stated at each; nobody keeps one.
#pragma once

#include <functional>
#include <memory>

#include "actors/rules/tables/rows.hpp"
#include "node/account/access/node_access.hpp"
#include "node/storage/cached_rows.hpp"

namespace tally {

class TableSource {
 public:
  using Visit = std::function<void(const tables::Change&)>;

  virtual ~TableSource() = default;

  // The changes, of this table and of others, of what is committed and was not read yet.
  virtual void catch_up(const OpenedJournal& opened, const Visit& visit) = 0;

  // Lets the first catch_up of a history skip rows that are older than these.
  void limit_to(NewestRows<tables::Row> newest) { newest_rows_ = std::move(newest); }

 protected:
  template <class R>
  NewestRows<R> newest_rows() const {
    return {newest_rows_.count, [this](const R& row) { return newest_rows_.matches(row); }};
  }

 private:
  NewestRows<tables::Row> newest_rows_;
};

// `index`: of tables::Row's alternatives. Throws ProfileError where the table needs the profile, and it cannot be read; NotFound
// where the profile wants no such table.
std::unique_ptr<TableSource> table_source(std::size_t index, const Where& where, NewestRows<tables::Row> newest = {});

}  // namespace tally
